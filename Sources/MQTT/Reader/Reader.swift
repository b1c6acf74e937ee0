import Gate
import Logging
import MQTTCore
import Platform
import Ports
import ServiceLifecycle
import Telemetry

/// Drives one `MQTTSession`: it performs the session's effects and feeds it the events of socket, log and clock.
actor Reader {
    static let tickPeriod = Duration.milliseconds(100)
    /// How long a new reader waits for the store's records before it connects with those it has, in microseconds.
    private static let recordsPatience: Int64 = 2_000_000
    /// Maximum time from the shutdown signal, or a change of settings, to the end of the reader, in microseconds.
    private static let stopTimeout: Int64 = 1_200_000

    let settings: MQTTSettings
    let host: SourceHost
    let number: Int
    let flock: String
    let clientID: String
    let share: ReaderShare
    let spares: SpareSessions
    let clock = SystemClock()
    var logger: Logger

    var session: MQTTSession
    private var link = SessionLink()
    /// Holds few events, because the link reads only on demand and one batch is in progress at a time.
    private let events = AsyncStream.makeStream(of: SessionEvent.self)
    /// Since when this node has had the duty to read.
    private(set) var ownerSince: Moment?

    var interpreter: Interpreter
    /// The readings that wait for room in the log.
    var waiting: (gate: AdmissionGate, rest: Sink.Delivery)?
    var repeats: [PossibleRepeat] = []
    var presence: Presence
    var sleepers = Sleepers()
    var problems: ProblemSensors
    var tally = Tally()
    var records = Records()
    /// Nil until the records are loaded.
    var handover: Handover?
    var status: MQTTReaderStatus
    var metrics: ReaderMetrics
    var log = TroubleLog()
    var isListening = false
    var sparkplugTroubles: [Trouble] = []
    var isJournalFull = false
    var primaryHost: PrimaryHost?
    private let hostEvents = AsyncStream.makeStream(of: SessionEvent.self)
    var sparkplugTurn = SparkplugTurn()
    /// Only the first reader has one.
    var doubtFile: SparkplugDoubtFile?

    init(_ number: Int, _ settings: MQTTSettings, on host: SourceHost, folder: String, spares: SpareSessions) {
        let (address, flock) = (settings.address, String("\(host.flock)".prefix(8)))
        self.settings = settings
        self.host = host
        self.number = number
        self.flock = flock
        clientID = "starling\(flock)\(number)"
        share = settings.share(of: number, group: "starling\(flock)")
        presence = Presence(hearsAll: share.hasWholeTopics)
        self.spares = spares
        logger = host.logger
        logger[metadataKey: "broker"] = "\(address)"
        logger[metadataKey: "client_id"] = "\(clientID)"
        let problems = ProblemSensors(flock: flock)
        self.problems = problems
        var login = MQTTLogin(clientID: clientID, user: address.user, password: address.password)
        if settings.publishesAlarms, number == 0 { login.will = problems.offline }
        session = MQTTSession(login: login, seed: UInt64.random(in: 0...UInt64.max))
        doubtFile = number == 0 ? SparkplugDoubtFile(in: folder, logger: host.logger) : nil
        let rules = settings.rules(of: number)
        interpreter = Interpreter(rules: rules)
        metrics = ReaderMetrics(number: number)
        status = MQTTReaderStatus(number: number, broker: "\(address)", since: SystemClock().instant)
        status.clientID = clientID
        if number == 0, let id = rules.hostID {
            primaryHost = PrimaryHost(id: id, at: address, clientID: "starling\(flock)host") {
                [input = hostEvents.continuation] in input.yield($0)
            }
        }
    }

    /// The name of the shared subscriptions.
    var group: String { "starling\(flock)" }

    /// - Parameter isWanted: Whether the settings still hold.
    func run(while isWanted: @escaping @Sendable () -> Bool) async {
        subscribe()
        if number == 0 { host.node.sources.offer { await self.listen(seconds: $0) } }
        await withTaskGroup { group in
            group.addTask { await self.tick(while: isWanted) }
            group.addTask { await self.followEvents() }
            group.addTask { await self.followHostEvents() }
            group.addTask { await self.keepRecords() }
            group.addTask { await self.handOver() }
            group.addTask { await self.checkRepeats() }
            group.addTask { await self.reportSilences() }
            group.addTask { await self.publishProblems() }
            group.addTask { await self.tendSparkplug() }
            group.addTask { await self.strikeOutdated() }
            await group.next()
            group.cancelAll()
        }
        link.close()
        primaryHost?.close()
        status.version = nil
        metrics.export(status)
    }

    private func followEvents() async {
        for await event in events.stream { handle(event) }
    }

    private func followHostEvents() async {
        for await event in hostEvents.stream { primaryHost?.handle(event, clock.moment) }
    }

    /// Returns when the reader is to stop and the session has ended.
    private func tick(while isWanted: () -> Bool) async {
        var stopAt: Moment?
        repeat {
            let now = clock.moment
            if Task.isShuttingDownGracefully || !isWanted() {
                stopAt = stopAt ?? now.advanced(byMicroseconds: Self.stopTimeout)
            }
            let reach = Reach(isFailing: status.state == .disconnected) { [address = settings.address] in
                await BrokerVisit(to: address, as: "starlingtest").logIn() == nil
            }
            ownerSince = host.holds(reach: reach) && stopAt == nil ? ownerSince ?? now : nil
            let isReader = ownerSince.map {
                records.loadedAt >= $0 || $0.advanced(byMicroseconds: Self.recordsPatience) <= now
            }
            takeDiscoveries()
            if let messages = sparkplugTurn.takeHeldBack() { ingest(messages) }
            handle(.tick(isReader: isReader ?? false))
            // An edge node sends its births as soon as it hears that its host is there.
            let hears =
                session.phase == .connected
                && session.subscriptions.standing(of: Sparkplug.namespace + "/#") == .granted
            primaryHost?.tick(isReading: hears, at: clock.instant, now)
            showStatus()
            let isSaved = sparkplugTurn.since == nil && records.unsaved.isEmpty && primaryHost?.isIdle != false
            if let stopAt, session.isIdle && isSaved || stopAt <= now { return }
        } while await Metronome.pause(for: Self.tickPeriod)
    }

    /// Queues an event from any thread.
    nonisolated func post(_ event: SessionEvent) { events.continuation.yield(event) }

    func handle(_ event: SessionEvent) {
        for effect in session.handle(event, at: clock.moment) {
            switch effect {
            case .connect, .send, .read, .close:
                link.perform(effect, at: settings.address) { [input = events.continuation] in input.yield($0) }
            case .ingest(let messages): ingest(messages)
            case .presume(let copies): tally.presumedCopies.add(copies, where: interpreter.mayGiveReadings)
            case .retry: retry()
            case .began(let version, let hasSession): noteBeginning(version, hasSession: hasSession)
            // A spare session stays on record until it is empty.
            case .remember(let filters): if !isSpare { records.note(filters: filters, of: clientID) }
            }
        }
    }

    func subscribe() { handle(.want(isSpare ? [] : subscriptions(by: interpreter.rules, share: share))) }

    func subscriptions(by rules: TopicRules, share: ReaderShare) -> [Subscription] {
        rules.subscriptions(
            discovered: interpreter.discovery.topics, ofStates: interpreter.discovery.stateTopics, share: share)
    }

    private func noteBeginning(_ version: MQTTVersion, hasSession: Bool) {
        problems.publishAllAgain()
        presence.restartExpiries(clock.moment)
        if interpreter.rules.hasSparkplug { sparkplugTurn.begin(clock.moment) }
        interpreter.sparkplug.resume(hasSession: hasSession, at: clock.instant, clock.moment)
        logger.notice("connected to the MQTT broker", metadata: ["protocol": "\(version)"])
        if !hasSession, !records.filters.isEmpty {
            logger.warning(
                """
                the MQTT broker has forgotten the session, with any messages that it had queued: turn on its \
                persistence to keep them across a restart
                """)
        }
    }
}
