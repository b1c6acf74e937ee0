import Formats
import MQTTCore
import Ports
import Telemetry

/// What the reader does for Sparkplug between messages, and what it leaves to the next reader.
extension Sparkplug {
    struct Chores: Sendable {
        var values = PayloadValues()
        var commands: [Publication] = []
        var silent: [DeviceID] = []
    }

    static let recordScope = "sparkplug"
    static let stateScope = "sparkplug-state"
    /// The pause between two writes of states, and what each metric adds to it, in microseconds.
    private static let statePause: (least: Int64, each: Int64) = (500_000, 100)
    /// No device has this id, because theirs have a slash.
    private static let listeningKey = "listening"
    static let listeningPeriod: Int64 = 15_000_000
    /// For how long a device that is no longer repeated may stay quiet, in microseconds. The pauses of a new device would
    /// never show its silence.
    private static let missingMax: Int64 = 120_000_000
    private static let troublesMax = 20
    /// Maximum number of requests for a rebirth in one call of `chores`.
    private static let commandsMax = 10
    /// How many of them may be checks of quiet edge nodes. Every host on the broker has to read the answers.
    private static let checksMax = 2
    /// Maximum number of corrections that are written at a time.
    static let correctionsMax = 200
    /// Dead edge nodes are kept only while there are fewer edge nodes than this.
    private static let deadEdgesMax = edgesMax / 2
    /// For how long a birth must be missing until that is an alarm, in microseconds.
    private static let patience: Int64 = 60_000_000

    /// Call this for each new connection.
    mutating func resume(hasSession: Bool, at time: Instant, _ now: Moment) {
        listening.connect(hasSession: hasSession, at: time, now)
        news.missing = news.missing.mapValues { _ in now }
        for name in Array(edges.keys) {
            edges[name]?.disconnect()
            // The next connection will have a session again, so this cannot wait.
            if !hasSession { edges[name]?.resume(listening, &news, now) }
        }
    }

    /// Call this about once a second while the reader hears the broker.
    mutating func chores(mayCommand: Bool, at time: Instant, _ now: Moment) -> Chores {
        var (chores, size) = (Chores(), 0)
        let mayHaveOverflowed = listening.tick(at: time, now)
        let present = listening.backlog == nil ? SparkplugRun.time(at: time) : nil
        for name in edges.keys.sorted() {
            guard var edge = edges.removeValue(forKey: name) else { continue }
            edge.resume(listening, &news, now)
            if mayHaveOverflowed, !edge.isFresh(at: time) {
                edge.timeline.interruption.noteOverflow()
                edge.timeline.noteAbsence(until: time)
                news.unsaved.insert(name)
                edge.suspend(&news, now)
            }
            edge.chores(at: present, &news, now)
            if edge.timeline.hasUnsavedCredit { unsavedCredit.insert(name) }
            if mayCommand, !listening.isStarting, chores.commands.count < Self.commandsMax, edge.rebirths.ask(now) {
                chores.commands.append(Self.request(to: name, at: time))
            }
            size += edge.devices.values.reduce(0) { $0 + $1.size }
            // A dead edge node is kept for its last `bdSeq`, its clock and its pauses, unless it takes the place of a living one.
            if !edge.devices.isEmpty || edge.timeline.hasCorrections || edges.count < Self.deadEdgesMax {
                edges[name] = edge
            } else {
                news.unsaved.insert(name)
            }
        }
        if mayCommand, present != nil {
            chores.commands += checks(room: Self.commandsMax - chores.commands.count, at: time, now)
        }
        let meaning = exchange(&news.meaning, with: Meaning())
        let overdue = news.missing.filter { now.microseconds(since: $0.value) >= Self.missingMax }
        (chores.values, chores.silent, news.size) = (
            meaning.values, Array(overdue.keys) + meaning.availability.keys, size
        )
        for id in chores.silent {
            let name = Self.edge(of: id.text)
            news.missing[id] = nil
            if edges[name]?.awaited.remove(id) != nil { news.unsaved.insert(name) }
        }
        return chores
    }

    private static func request(to name: String, at time: Instant) -> Publication {
        Publication(
            "\(namespace)/\(name.replacing("/", with: "/NCMD/"))",
            SparkplugPayload.rebirth(at: UInt64(clamping: time.microseconds / 1_000)))
    }

    /// Asks the edge nodes whose repetitions have waited longest. Only a birth shows a lost change that nothing follows.
    private mutating func checks(room: Int, at time: Instant, _ now: Moment) -> [Publication] {
        var due: [(wait: Int64, name: String)] = []
        for (name, edge) in edges where !edge.rebirths.isWanted {
            let wait = edge.timeline.unproven.wait(at: time)
            if wait >= SparkplugUnproven.waitMax { due.append((wait, name)) }
        }
        due.sort { ($1.wait, $0.name) < ($0.wait, $1.name) }
        return due.prefix(min(room, Self.checksMax)).map { _, name in
            edges[name]?.rebirths.check(now)
            edges[name]?.timeline.unproven.isBeingChecked = true
            return Self.request(to: name, at: time)
        }
    }

    /// Values that cannot be named, and a lost change that nothing follows, would else vanish while their device seems alive.
    var troubles: [Trouble] {
        let unnamed = edges.filter { $0.value.devices.values.contains(where: \.lacksBirth) }.keys.sorted()
        let quiet = edges.filter { $0.value.timeline.unproven.wait(at: listening.last) >= SparkplugEdge.presumptionMax }
        let askForBirth: Wording = "Add sparkplug-rebirth to the broker's topics, or restart that edge node"
        let askForCounter: Wording = "Let it send a counter, or add sparkplug-rebirth to the broker's topics"
        return unnamed.prefix(Self.troublesMax).map {
            Trouble(
                .broker, of: Trouble.subject(naming: $0), .medium, after: Self.patience,
                "Values of the Sparkplug edge node \($0) are not stored, because its birth was missed. "
                    + askForBirth)
        }
            + Set(quiet.keys).subtracting(unnamed).sorted().prefix(Self.troublesMax).map {
                Trouble(
                    .broker, of: Trouble.subject(naming: $0), .low, after: Self.patience,
                    "The Sparkplug edge node \($0) has confirmed no value for six hours, so a lost change would go unnoticed. "
                        + (quiet[$0]?.timeline.unproven.isCounted == true ? askForCounter : askForBirth))
            }
    }

    /// What the journal lacks. Each correction comes again, also to the next reader, until it is settled.
    mutating func corrections(_ now: Moment) -> [SparkplugCorrection] {
        var corrections: [SparkplugCorrection] = []
        for name in Array(edges.keys) {
            edges[name]?.timeline.collect(into: &corrections, limit: Self.correctionsMax, now)
        }
        // These come again and again, so they must not hold up the others.
        for edge in edges.values { edge.timeline.credit.collectOpen(into: &corrections, limit: Self.correctionsMax) }
        for edge in edges.values {
            edge.timeline.unproven.collectOpen(into: &corrections, limit: Self.correctionsMax, at: listening.last)
        }
        return corrections
    }

    mutating func settle(_ corrections: some Sequence<SparkplugCorrection>) {
        for correction in corrections {
            let name = Self.edge(of: correction.device.text)
            edges[name]?.timeline.settle(correction)
            news.unsaved.insert(name)
        }
    }

    /// What the journal must say if this reader ends before its next save.
    mutating func unsavedDoubts() -> Set<SparkplugCorrection> {
        var doubts: Set<SparkplugCorrection> = []
        for name in exchange(&unsavedCredit, with: []) {
            guard let timeline = edges[name]?.timeline, let since = timeline.unsaved.absence.stored else { continue }
            doubts.formUnion(timeline.credit.forfeited(since: since))
            unsavedCredit.insert(name)
        }
        return doubts
    }

    // MARK: Records

    static func edge(of device: String) -> String {
        device.split(separator: "/", omittingEmptySubsequences: false).prefix(2).joined(separator: "/")
    }

    func record(of id: DeviceID) -> String { edges[Self.edge(of: id.text)]?.record(of: id) ?? "" }

    /// The births by their devices, and the states by their edge nodes. An empty text removes its record.
    struct Stored: Sendable {
        var births: [String: String] = [:]
        var states: [String: String] = [:]
    }

    /// The records that have changed and are due.
    /// - Parameter isFinal: Whether this reader has just ended its reading.
    mutating func takeRecords(isFinal: Bool = false, _ now: Moment) -> Stored {
        var stored = Stored()
        var names = isFinal ? Set(edges.keys) : []
        for id in exchange(&news.changed, with: []) {
            stored.births[id.text] = record(of: id)
            names.insert(Self.edge(of: id.text))
        }
        let pause = Self.statePause.least + Self.statePause.each * Int64(news.size)
        if !news.unsaved.isEmpty, isFinal || written.states.map({ now.microseconds(since: $0) >= pause }) ?? true {
            names.formUnion(news.unsaved)
            written.states = now
        }
        news.unsaved.subtract(names)
        for name in names {
            beginSave(of: name, isFinal: isFinal)
            stored.states[name] = edges[name]?.state ?? ""
        }
        let unwritten = listening.last.microseconds(since: written.listening)
        if isFinal || !names.isEmpty || news.size > 0 && unwritten >= Self.listeningPeriod {
            written.listening = listening.last
            stored.births[Self.listeningKey] = "\(listening.last.microseconds)"
            stored.states[Self.listeningKey] = stored.births[Self.listeningKey]
        }
        return stored
    }

    mutating func beginSave(of name: String, isFinal: Bool) {
        let (devices, time) = (edges[name]?.devices.withMetrics ?? [], max(listening.last, listening.connectedAt))
        edges[name]?.timeline.unsaved.beginSave(of: devices, at: isFinal ? nil : time)
    }

    /// Call this when the store has the state that `takeRecords` gave last for an edge node.
    mutating func endSave(of name: String) { edges[name]?.timeline.endSave() }

    /// Replaces what this reader knows by what another one has stored, but for the edge nodes with unsaved news.
    mutating func adopt(_ stored: Stored) {
        func listened(_ records: [String: String]) -> Instant {
            records[Self.listeningKey].flatMap { JSONTree.text($0).instant } ?? .distantPast
        }
        listening.adopt(listened(stored.births))
        written.listening = max(written.listening, listened(stored.births))
        let own = news.unsaved.union(news.changed.map { Self.edge(of: $0.text) })
        edges = edges.filter { own.contains($0.key) }
        for (topic, text) in stored.births where topic != Self.listeningKey {
            let name = Self.edge(of: topic)
            guard !own.contains(name), hasRoom(for: name), let id = DeviceID(topic), let tree = JSONTree(json: text)
            else { continue }
            edges[name, default: SparkplugEdge(name)].adopt(record: tree, of: id)
        }
        news.missing = news.missing.filter { own.contains(Self.edge(of: $0.key.text)) }
        // Release 0.3 writes only births. If it has read since, the states are outdated.
        let isOutdated = listened(stored.states) < listened(stored.births)
        let isFirst = !exchange(&hasAdopted, with: true)
        for (name, text) in stored.states where name != Self.listeningKey && hasRoom(for: name) {
            guard isFirst || !own.contains(name), let tree = JSONTree(json: text) else { continue }
            if isOutdated || own.contains(name) {
                inheritUnproven(from: tree, of: name)
            } else {
                edges[name, default: SparkplugEdge(name)].adopt(state: tree)
            }
        }
    }

    /// A state that is too old to go on from still names the readings that the journal must correct.
    private mutating func inheritUnproven(from state: JSONTree, of name: String) {
        var former = SparkplugEdge(name)
        former.adopt(state: state)
        _ = former.timeline.resume(listening, with: former.devices)
        edges[name, default: SparkplugEdge(name)].timeline.unproven.inherit(former.timeline.unproven)
        edges[name]?.timeline.credit.inherit(former.timeline.credit)
    }

    func hasRoom(for name: String) -> Bool { edges.count < Self.edgesMax || edges.keys.contains(name) }
}
