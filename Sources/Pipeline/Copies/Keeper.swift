package import Core
import Logging
import Platform
import Ports
import Telemetry

/// Keeps copies of the peers' logs: drives `KeeperCore` with the disk, and runs an `Ingest` for each takeover.
package actor Keeper {
    typealias Number = KeeperCore.Number

    /// The least time between two log lines on failed writes, in microseconds.
    private static let failureLinePeriod: Int64 = 60_000_000

    package var core: KeeperCore
    package var neighbours = Neighbours()
    /// When this node began to leave.
    var leftAt: Moment?
    /// Whether two copies were wanted at any time since the start.
    package var hasWantedCopies = false
    /// Until when this node counts on the peers that it had before its start, unless it finds a member.
    var missesPeersUntil: Moment?
    /// The nodes whose copies a takeover has found damaged, until `takeDamaged` is called.
    var damaged: [String] = []
    /// The folders of the copies that `open` could not read.
    package private(set) var unopened: [String] = []
    /// What the file holds; nil until `open` has read it.
    package private(set) var memory: PeerMemory?
    private(set) var takeovers: [Number: Ingest] = [:]
    package typealias Settings = (name: String, site: Site, copies: CopyPolicy, limits: IngestLimits)

    let settings: Settings
    let clock: SystemClock
    private var logs: [Number: IngestLog] = [:]
    private var failedAt: Moment?
    private let folders: CopyFolders
    private let memoryFile: ValueFile<PeerMemory>
    private let own: Ingest
    private let logger: Logger
    private let disk = SerialQueue("starling.copies")
    /// Bounded by the core, which has at most one order of each kind for a copy between two ticks.
    private let orders: AsyncStream<KeeperCore.Effect>
    private let ordersInput: AsyncStream<KeeperCore.Effect>.Continuation

    /// - Parameter own: The role that stores the node's own log.
    package init(settings: Settings, beside own: Ingest) {
        self.settings = settings
        self.own = own
        (clock, logger) = (own.clock, own.logger)
        core = KeeperCore(node: settings.name, limits: settings.limits.copies)
        folders = CopyFolders(beside: own.log)
        memoryFile = ValueFile(path: own.log.folder.path + "/peers")
        (orders, ordersInput) = AsyncStream.makeStream()
    }

    /// Finds the copies of earlier runs. Call it before any peer can ship.
    /// - Returns: The departed nodes' logs that the last run remembered.
    package func open() async -> [LogNotice] {
        let (folders, node) = (folders, settings.name)
        let saved = await disk.run { [memoryFile] in memoryFile.read() } ?? PeerMemory()
        for number in await disk.run({ folders.numbers }) {
            switch await disk.run({ Result { try folders.open(number, on: node) } }) {
            case .success(let copy):
                logs[number] = copy.log
                core.found(
                    number, of: copy.source, holding: copy.unstored, isWhole: copy.isWhole,
                    now: clock.moment)
            case .failure(let error):
                core.skip(number)
                unopened.append(folders.folder(number))
                logger.error(
                    "a copy of a peer's log cannot be opened; remove its folder if the ledger shows no orphaned readings",
                    metadata: ["folder": "\(folders.folder(number))", "reason": "\(error)"])
            }
        }
        if saved.wantedCopies {
            missesPeersUntil = clock.moment.advanced(byMicroseconds: MembershipLimits().forgetAfter)
        }
        memory = saved
        return saved.departed
    }

    /// A node that leaves sees the others go too, and will find them again.
    package func remember(wantsCopies: Bool, departed: [LogNotice]) async {
        guard var next = memory else { return }
        if !core.isLeaving { next.wantedCopies = wantsCopies }
        next.departed = departed
        guard next != memory else { return }
        do {
            try await disk.run { [memoryFile, next] in Result { try memoryFile.write(next) } }.get()
            memory = next
        } catch {
            warn("cannot write down what a restart must know of the peers; trying again", ["reason": "\(error)"])
        }
    }

    /// Runs until it is cancelled, and closes the copies.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await order in orders { group.addTask { await self.perform(order) } }
        }
        for log in logs.values { await log.close() }
    }

    // MARK: Shipments

    /// - Returns: Where the synced copy ends; nil if this node refuses the shipment.
    func keep(_ shipment: Shipment) async -> LogPosition? {
        let hasRoom = !own.isDiskFull && logs.values.reduce(0) { $0 + $1.sizeBytes } < folders.roomBytes
        if !hasRoom { noteFailure("the copies have reached --log-limit, or the disk is full", of: shipment.source) }
        switch core.receive(shipment, hasRoom: hasRoom, now: clock.moment) {
        case .answer(let end): return end
        case .write(let number, let preparation, let records):
            do {
                if let preparation { try await prepare(number, preparation, for: shipment.source) }
                try await logs[number]?.append(records, sync: records.contains(where: \.holdsReadings))
                return core.written(number, .done)
            } catch {
                noteFailure("\(error)", of: shipment.source)
                if case .create? = preparation { await remove(number) }
                let mayPass = [.full, .diskFull, .busy].contains((error as? LogError)?.code)
                return core.written(number, mayPass ? .refused : .broken)
            }
        }
    }

    private func prepare(_ number: Number, _ preparation: KeeperCore.Preparation, for source: LogSource) async throws {
        let folders = folders
        switch preparation {
        case .create(let base):
            logs[number] = try await disk.run { Result { try folders.make(number, of: source, base: base) } }.get()
        case .relabel: try await disk.run { Result { try folders.label(number, source) } }.get()
        }
    }

    private func noteFailure(_ reason: String, of source: LogSource) {
        warn("cannot write the copy of a peer's log", ["of": "\(source.node)", "reason": "\(reason)"])
    }

    private func warn(_ message: Logger.Message, _ metadata: Logger.Metadata) {
        let now = clock.moment
        guard failedAt.map({ now.microseconds(since: $0) >= Self.failureLinePeriod }) ?? true else { return }
        failedAt = now
        logger.warning(message, metadata: metadata)
    }

    private func remove(_ number: Number) async {
        await logs.removeValue(forKey: number)?.close()
        await disk.run { [folders] in folders.remove(number) }
    }

    // MARK: Takeovers

    func tick() {
        let (running, past) = neighbours.notices(isLeaving: core.isLeaving)
        for effect in core.tick(running: running, past: past, now: clock.moment) {
            if case .takeOver(let number, let takeover) = effect { takeovers[number] = ingest(of: number, takeover) }
            ordersInput.yield(effect)
        }
    }

    private func ingest(of number: Number, _ takeover: IngestCore.Takeover) -> Ingest? {
        guard let log = logs[number], let peers = own.copying.peers else { return nil }
        var logger = logger
        logger[metadataKey: "copy_of"] = "\(takeover.source.node)"
        logger.notice("storing the copy of a log that its node does not store", metadata: ["log": "\(log.id)"])
        return Ingest(
            log: log, store: own.store, node: settings.name, limits: settings.limits, clock: clock, logger: logger,
            copying: Ingest.Copying(.auto, among: peers, takeover: takeover), scoring: own.scoring)
    }

    private func perform(_ order: KeeperCore.Effect) async {
        switch order {
        case .takeOver(let number, _):
            guard let ingest = takeovers[number] else { return }
            async let stored: Void = drain(ingest, number)
            await ingest.run()
            await stored
            let notice = await ingest.core.notice
            takeovers[number] = nil
            core.stopped(number, notice, now: clock.moment)
        case .stop(let number): await takeovers[number]?.stop()
        case .trim(let number, let position):
            guard let log = logs[number] else { return }
            let id = log.id
            await disk.run { [folders] in folders.note(number, of: id, storedThrough: position) }
            await log.trim(before: position, of: id)
        case .remove(let number): await remove(number)
        }
    }

    private func drain(_ ingest: Ingest, _ number: Number) async {
        await ingest.drain()
        guard await ingest.core.isDrained else { return }
        ingest.logger.notice("the copy is stored")
        // A takeover skips a gap only under a new id, whose checkpoint counts nothing else.
        if let source = ingest.copying.takeover?.source, await ingest.logID != source.log,
            await ingest.ledger.damaged > 0
        {
            damaged.append(source.node)
        }
        core.drained(number, now: clock.moment)
    }
}
