import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Brings derived readings into the node's log, and reports those that it cannot.
struct Deriver: Sendable {
    let accept: @Sendable (ReadingBatch, VerdictBatch?) async throws -> Void
    let receipt: @Sendable () -> Instant
    /// Waits before another try. It returns false if the node stops.
    let pause: @Sendable () async -> Bool
    let reject: @Sendable ([Rejection]) -> Void

    static let triesMax = 40
    private static let retryPause = Duration.milliseconds(250)
    private static let noRoom = "was not derived, because the node's log had no room"
    private static let unkept =
        "may stay wrong after a crash, because neither disk nor store took note of late readings"

    func log(_ queue: DerivedQueue.Unlogged) async {
        for (judged, isHistory) in [(queue.history, true), (queue.live, false)] {
            for start in stride(from: 0, to: judged.count, by: ReadingBatch.offeredMax) {
                let part = judged[start...].prefix(ReadingBatch.offeredMax)
                var verdicts = VerdictBatch()
                for one in part { verdicts.append(one.verdict) }
                await log(part.map(\.reading), verdicts, isHistory: isHistory)
            }
        }
        report(queue.lost, Self.noRoom)
    }

    /// - Parameter verdicts: nil if the readings' owner has yet to score them.
    func log(_ readings: [Reading], _ verdicts: VerdictBatch?, isHistory: Bool) async {
        let batch = ReadingBatch(receivedAt: receipt(), readings: readings)
        let done: Void? = await retrying { try await accept(isHistory ? batch.markedAsHistory() : batch, verdicts) }
        if done == nil { report(batch.series, Self.noRoom) }
    }

    /// - Returns: nil if each try has thrown or given nil.
    func retrying<Value>(_ work: () async throws -> Value?) async -> Value? {
        for _ in 0..<Self.triesMax {
            if let value = try? await work() { return value }
            guard await pause() else { break }
        }
        return nil
    }

    func report(_ lost: some Collection<Series>, _ reason: String) {
        guard !lost.isEmpty else { return }
        reject(lost.map { Rejection(.dropped, of: $0.device, field: $0.metric.text, reason: reason) })
    }

    /// What deriving needs of its node.
    struct Surroundings {
        let settings: Node.Settings
        let ingest: Ingest
        let scoring: Scoring
        let peers: Peers
        let plantKeeper: PlantKeeper
        let intake: any IntakeService
        let archive: any ArchiveService
        let records: any JournalService
        let eraser: Eraser
        let localCopy: LocalCopy?
        let store: any Store
        let clock = SystemClock()
    }

    static func run(on node: Surroundings, _ use: DailyUse, board: CareBoard) async {
        let deriver = Deriver(
            accept: { try await node.ingest.accept($0, verdicts: $1) }, receipt: { node.intake.receiptTime() },
            pause: { (try? await Task.sleep(for: retryPause)) != nil },
            reject: { node.intake.noteRejected($0, from: node.settings.name) })
        let (scoring, join) = (node.scoring, LateJoin(deriver, on: node))
        guard let orders = await scoring.whenLocal({ $0.deriving.orders.stream }) else { return }
        await scoring.whenLocal { $0.deriving.page = join.page }
        let book = await LateBook(LateBook.File(in: node.localCopy), node.store, node: node.settings.name) {
            for series in $0 { join.warn(series, unkept) }
        }
        board.watch(book.unkept)
        async let trying: Void = book.keepTrying()
        async let summing: Void = use.run(deriver)
        async let joining: Void = join.run(book, for: scoring)
        async let collecting: Void? = scoring.whenLocal { await Deriving.keepLateRows(on: $0) { await book.add($0) } }
        for await _ in orders {
            guard let taken = await scoring.whenLocal({ $0.deriving.queue.takeUnlogged() }) else { break }
            await deriver.log(taken)
            await scoring.whenLocal { Deriving.finish(taken, on: $0) }
        }
        _ = await (trying, summing, joining, collecting)
        await scoring.whenLocal { $0.deriving.page = nil }
    }
}
