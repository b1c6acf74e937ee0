package import Formats
package import Ports
import ServiceLifecycle
import Synchronization
package import Telemetry

/// The one door of a node: every protocol parses its input through a `gate`, and hands the result to `deliver`.
///
/// The sink applies roles and rates, offers the readings to the log, and lists every value that is not stored. As a
/// service it writes what senders say about their series (docs/develop/decisions/0045), and who has sent readings of the past.
package final class Sink: Service, CustomStringConvertible {
    /// Parsed readings on their way into the log.
    package struct Delivery: Sendable {
        fileprivate let gate: AdmissionGate
        fileprivate let batch: ReadingBatch
        fileprivate let rejected: Int
        fileprivate let notes: [Rejection]
        fileprivate let sender: @Sendable () -> String
        /// The number of leading readings that the log has taken.
        fileprivate var done = 0
    }

    package enum Outcome: Sendable {
        /// The readings are synced to the log.
        case accepted(readings: Int)
        /// The readings would pass once this node's clock is set.
        case clockBehind
        /// A rate limit refuses all readings.
        case tooFast(Rejection, retryAfterSeconds: Int)
        /// The log takes no more. `resume` offers it the rest.
        case refused(AcceptError, rest: Delivery)
    }

    /// Runs a step of a delivery. The log answers on its own thread, which must not be held up.
    package typealias Executor = @Sendable (@escaping @Sendable () -> Void) -> Void

    /// Maximum number of deliveries whose offline devices are being reported.
    private static let reportingMax = 16
    /// A batch that exceeds one offer goes in parts, which leave room in the node's queue for other senders.
    private static let partReadingsMax = ReadingBatch.offeredMax / 4
    private static let droppedByRole = "has the role dropped"

    package let admission: AdmissionControl
    package let namesakes = NamesakeWatch()
    package let imports = ImportScribe()
    let node: any NodeService
    let book: SeriesBook
    private let reporting = Atomic(0)

    package var description: String { "sink" }

    package init(node: any NodeService, admission: AdmissionControl) {
        self.node = node
        self.admission = admission
        book = SeriesBook { node.catalogue.valueLimits }
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            async let writing: Void = self.imports.keep(in: self.node.records, before: self.node.intake)
            await self.book.keep(in: self.node)
            await writing
        }
        await imports.writeBriefly(to: node.records)
    }

    /// Writes the names, units and states that wait for the store.
    package func flush() async throws(StoreError) { try await book.write(to: node) }

    /// Whether the flock has ever stored or accepted a reading of the series, as far as this node knows.
    package func exists(_ series: Series) -> Bool { admission.exists(series) }

    /// The gate for one body, or one batch of messages.
    package func gate(of caller: Caller, rating: AdmissionGate.Rating) -> AdmissionGate {
        AdmissionGate(admission, book: book, names: node.names, of: caller, rating: rating)
    }

    /// Calls `done` once: before it returns if nothing is offered, otherwise through `execute`.
    /// - Parameters:
    ///   - sender: The address or protocol that `GET /rejected` shows.
    ///   - mark: Marks the batch's old readings as history, where they are.
    package func deliver(
        _ parsed: ParsedReadings, through gate: AdmissionGate, from sender: @escaping @Sendable () -> String,
        mark: (ReadingBatch) -> ReadingBatch = { $0 }, execute: @escaping Executor,
        done: @escaping @Sendable (Outcome) -> Void
    ) {
        gate.endParsing()
        if gate.hasFutureTimes, node.care.isToBlameForFutureTimes() { return done(.clockBehind) }
        report(offline: parsed.offline, at: parsed.batch.receivedAt)
        let (batch, unstored) = Self.applying(gate.names.roles, to: parsed)
        if !batch.isEmpty, let (rejection, seconds) = gate.rate(batch) {
            node.intake.countRejected(batch.count)
            node.intake.noteRejected([rejection], from: sender())
            return done(.tooFast(rejection, retryAfterSeconds: seconds))
        }
        let delivery = Delivery(
            gate: gate, batch: mark(batch), rejected: parsed.rejected, notes: parsed.rejections + unstored,
            sender: sender)
        resume(delivery, execute: execute, done: done)
    }

    /// Like the other `deliver`, for a task that waits for the outcome.
    package func deliver(
        _ parsed: ParsedReadings, through gate: AdmissionGate, from sender: String,
        mark: (ReadingBatch) -> ReadingBatch = { $0 }
    ) async -> Outcome {
        await withCheckedContinuation { continuation in
            deliver(
                parsed, through: gate, from: { sender }, mark: mark, execute: { step in Task { step() } },
                done: { continuation.resume(returning: $0) })
        }
    }

    /// Offers what the log has not taken yet, and stops at the first part that the node refuses.
    package func resume(_ delivery: Delivery, execute: @escaping Executor, done: @escaping @Sendable (Outcome) -> Void)
    {
        let (batch, start) = (delivery.batch, delivery.done)
        guard start < batch.count else {
            if delivery.rejected > 0 { node.intake.countRejected(delivery.rejected) }
            if !delivery.notes.isEmpty { node.intake.noteRejected(delivery.notes, from: delivery.sender()) }
            return done(.accepted(readings: batch.count))
        }
        let end = batch.count <= ReadingBatch.offeredMax ? batch.count : min(batch.count, start + Self.partReadingsMax)
        let part = batch.slice(start..<end)
        let imported = imports.expect(part, from: delivery.gate.caller.name)
        node.intake.offer(part) { refusal in
            execute {
                if let imported { self.imports.settle(imported, isAccepted: refusal == nil) }
                if let refusal { return done(.refused(refusal, rest: delivery)) }
                delivery.gate.admit(part.series)
                var rest = delivery
                rest.done = end
                self.resume(rest, execute: execute, done: done)
            }
        }
    }

    /// Takes the readings of dropped series out. What is not understood of such a series is no longer news.
    private static func applying(_ roles: SeriesRoles, to parsed: ParsedReadings) -> (ReadingBatch, [Rejection]) {
        guard !roles.isEmpty else { return (parsed.batch, parsed.unstored.entries) }
        var unstored = UnstoredList()
        func drop(_ count: Int, of series: Series) {
            unstored.add(
                Rejection(.dropped, count, of: series.device, field: series.metric.text, reason: droppedByRole))
        }
        for entry in parsed.unstored.entries {
            let series = entry.device.flatMap { device in Metric(entry.field).map { Series(device: device, metric: $0) }
            }
            if let series, entry.outcome == .unread, roles.role(of: series) == .dropped {
                drop(entry.readings, of: series)
            } else {
                unstored.add(entry)
            }
        }
        let batch = parsed.batch
        let isDropped = batch.series.map { roles.role(of: $0) == .dropped }
        guard isDropped.contains(true) else { return (batch, unstored.entries) }
        var counts = [Int](repeating: 0, count: batch.series.count)
        for number in batch.seriesIndices { counts[Int(number)] += 1 }
        for number in counts.indices where isDropped[number] { drop(counts[number], of: batch.series[number]) }
        return (
            batch.picking((0..<batch.count).lazy.filter { !isDropped[Int(batch.seriesIndices[$0])] }), unstored.entries
        )
    }

    /// A report that is dropped or fails is not repeated here: the sender's next failed scrape makes another.
    private func report(offline devices: [DeviceID], at time: Instant) {
        guard !devices.isEmpty else { return }
        guard reporting.add(1, ordering: .relaxed).newValue <= Self.reportingMax else {
            reporting.subtract(1, ordering: .relaxed)
            return
        }
        Task {
            _ = await node.intake.report(
                devices.map { OfflineReport(device: $0, cause: .offline, time: time, after: nil) })
            reporting.subtract(1, ordering: .relaxed)
        }
    }
}
