import Formats
import Gate
import Platform
import Ports
import ServiceLifecycle
import Synchronization
import Telemetry

/// Runs the links that this node owns, and brings their readings to the log.
actor Supervisor {
    /// A link's place on this node, which outlasts its threads.
    struct Berth {
        var link: Link
        var thread: LinkThread?
        /// For a link that is only being tried out: when it closes.
        var trialEnd: Moment?
        var isRemoved = false
        /// Why no node reads it.
        var vacancy: String?
    }

    static let name = "modbus"
    private static let period = Duration.milliseconds(200)
    private static let lookPeriod = Duration.seconds(1)
    /// The pause after the log has refused readings.
    private static let refusalPause = Duration.seconds(1)
    /// A node's report to its peers has room for these beside its other troubles.
    private static let troublesMax = 100

    let fixed: [Link]
    let node: String
    let host: SourceHost
    let clock = SystemClock()
    var berths: [String: Berth] = [:]
    private var entries: [ModbusEntry]?
    private var unusable: Trouble?
    private let queue = ReadingQueue()

    init(fixed: [Link], node: String, on host: SourceHost) { (self.fixed, self.node, self.host) = (fixed, node, host) }

    func run() async {
        host.node.sources.answer(for: Self.name) { await self.answer($0) }
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await self.every(Self.period) { await self.steer() } }
                group.addTask { await self.every(Self.period) { await self.deliver() } }
                group.addTask { await self.every(Self.lookPeriod) { await self.tellTroubles() } }
                group.addTask { await self.every(Self.vacancyPeriod) { await self.findVacancies() } }
                group.addTask { await self.every(Self.vacancyPeriod) { await self.reportSilences() } }
            }
        }
        for berth in berths.values { berth.thread?.stop() }
        _ = await host.deliver(queue.take(), from: Self.name)
    }

    private func every(_ period: Duration, _ chore: @Sendable () async -> Void) async {
        repeat { await chore() } while await Metronome.doze(for: period, if: berths.isEmpty)
    }

    func owns(_ link: Link) -> Bool {
        if let named = link.node { return named == node && host.isAtWork }
        let reach = Reach(isFailing: berths[link.id]?.thread?.health.isCutOff == true) {
            await LinkTrial.works(link)
        }
        return host.holds(link.id, reach: reach)
    }

    /// A new thread starts only after the old one has closed its connection.
    func steer() {
        followSetup()
        let now = clock.moment
        for (id, var berth) in berths {
            if berth.trialEnd.map({ $0 <= now }) == true { berth.isRemoved = true }
            let isWanted = !berth.isRemoved && owns(berth.link)
            if !isWanted || berth.thread?.link != berth.link { berth.thread?.stop() }
            if berth.thread?.hasEnded == true { berth.thread = nil }
            if isWanted, berth.thread == nil {
                berth.thread = LinkThread(berth.link, deliver: queue.add)
            }
            berths[id] = berth.isRemoved && berth.thread == nil ? nil : berth
        }
    }

    private func followSetup() {
        let stored = host.setup?.modbusLinks ?? []
        guard exchange(&entries, with: stored) != stored else { return }
        var wanted: [String: Link] = [:]
        unusable = nil
        for entry in stored {
            do { wanted[entry.id] = try Link(entry) } catch {
                unusable = Trouble(
                    .modbus, .high, after: LinkHealth.patience,
                    "Node \(node) cannot use a register map of the Set-up page. The cause: \(error)")
            }
        }
        for link in fixed { wanted[link.id] = link }
        for (id, berth) in berths where wanted[id] == nil && berth.trialEnd == nil { berths[id]?.isRemoved = true }
        for (id, link) in wanted { put(link, as: id, until: nil) }
    }

    func put(_ link: Link, as id: String, until trialEnd: Moment?) {
        var berth = berths[id] ?? Berth(link: link)
        (berth.link, berth.trialEnd, berth.isRemoved) = (link, trialEnd, false)
        berths[id] = berth
    }

    /// The links of the file and the page, in the order of their ids.
    var configured: [Berth] {
        berths.sorted { $0.key < $1.key }.map(\.value).filter { $0.trialEnd == nil && !$0.isRemoved }
    }

    private func deliver() async {
        let values = queue.take()
        guard !values.samples.isEmpty || !values.unstored.entries.isEmpty else { return }
        while await host.deliver(values, from: Self.name) == nil {
            guard (try? await Task.sleep(for: Self.refusalPause)) != nil else { return }
        }
    }

    private func tellTroubles() {
        let troubles = configured.flatMap { berth in
            berth.thread?.health.troubles(exists: host.sink.exists) ?? berth.vacancy.map {
                [LinkHealth.trouble(of: berth.link, $0)]
            } ?? []
        }
        let all = [unusable].compactMap(\.self) + troubles.sorted { $0.priority > $1.priority }
        host.report(all: Array(all.prefix(Self.troublesMax)))
    }

    private func reportSilences() async {
        let reports = configured.flatMap { $0.thread?.health.earlySilences(at: clock.instant) ?? [] }
        if !reports.isEmpty { _ = await host.node.intake.report(reports) }
    }
}

/// The values of all links on their way to the log.
final class ReadingQueue: Sendable {
    /// Further readings are counted as refused, while the log takes none.
    private static let samplesMax = 500_000
    /// Maximum number of readings in one offer.
    private static let takenMax = 20_000

    private let waiting = Mutex(PayloadValues())

    @Sendable func add(_ values: PayloadValues) {
        waiting.withLock { waiting in
            for entry in values.unstored.entries { waiting.unstored.add(entry) }
            guard waiting.samples.count >= Self.samplesMax, let device = values.samples.first?.series.device else {
                return waiting.samples += values.samples
            }
            let reason = "was read, but the node has had no room for a long time: see the System page"
            waiting.unstored.add(Rejection(.refused, values.samples.count, of: device, field: "Modbus", reason: reason))
        }
    }

    func take() -> PayloadValues {
        waiting.withLock { waiting in
            var taken = exchange(&waiting, with: PayloadValues())
            waiting.samples = Array(taken.samples.dropFirst(Self.takenMax))
            taken.samples.removeLast(waiting.samples.count)
            return taken
        }
    }
}
