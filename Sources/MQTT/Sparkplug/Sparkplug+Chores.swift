import Formats
import MQTTCore
import Ports
import Telemetry

/// What the reader does for Sparkplug between messages, and what it leaves to the next reader.
extension Sparkplug {
    /// When a reader of the flock last listened.
    struct Listening: Sendable {
        /// When this connection began; nil if the broker had forgotten the session.
        var resumedAt: Instant?
        var before = Instant.distantPast
        var last = Instant.distantPast
        var written = Instant.distantPast
    }

    struct Chores: Sendable {
        var values = PayloadValues()
        var commands: [Publication] = []
        var silent: [DeviceID] = []
    }

    static let recordScope = "sparkplug"
    /// No device has this id, because theirs have a slash.
    private static let listeningKey = "listening"
    private static let listeningPeriod: Int64 = 15_000_000
    /// After a longer time without a reader, devices no longer count as alive. In microseconds.
    private static let interruptionMax: Int64 = 60_000_000
    /// For how long a device counts as alive without a message, once its death may have been lost. In microseconds.
    private static let presumptionMax: Int64 = 21_600_000_000
    /// For how long a device that is no longer repeated may stay quiet, in microseconds. The pauses of a new device would
    /// never show its silence.
    private static let missingMax: Int64 = 120_000_000
    private static let troublesMax = 20
    /// Maximum number of requests for a rebirth in one call of `chores`.
    private static let commandsMax = 10
    private static let patience: Int64 = 60_000_000
    private static let lost =
        "has skipped messages, so changes are lost: add sparkplug-rebirth to the topics to catch up"
    private static let unconfirmed =
        "is read by an older birth, because the broker has lost the session: a rebirth shows whether it still holds"

    /// Call this for each new connection.
    mutating func resume(hasSession: Bool, at time: Instant, _ now: Moment) {
        (listening.resumedAt, listening.before) = (hasSession ? time : nil, listening.last)
        missing = missing.mapValues { _ in now }
        for name in Array(edges.keys) {
            edges[name]?.isResumed = false
            edges[name]?.restartOrder()
            for id in edges[name].map({ Array($0.devices.keys) }) ?? [] {
                edges[name]?.devices[id]?.forget(before: Moment(microseconds: .max), now)
            }
        }
    }

    /// Call this about once a second while the reader hears the broker.
    mutating func chores(mayCommand: Bool, at time: Instant, _ now: Moment) -> Chores {
        var chores = Chores()
        let wasBrief =
            listening.resumedAt.map { $0.microseconds(since: listening.before) <= Self.interruptionMax } ?? false
        (listening.last, size) = (time, 0)
        for name in edges.keys.sorted() {
            guard var edge = edges.removeValue(forKey: name) else { continue }
            if !exchange(&edge.isResumed, with: true), !edge.devices.isEmpty {
                edge.wantsRebirth = true
                // What has come on this connection is certain.
                if !wasBrief { doubt(&edge, now) { $0.presumedSince != nil } }
                for id in listening.resumedAt == nil ? Array(edge.devices.keys) : [] {
                    chores.values.unstored.add(Rejection(.warning, of: id, field: "alias", reason: Self.unconfirmed))
                }
            }
            let isUnanswered = edge.isUnanswered(now)
            doubt(&edge, now) {
                isUnanswered || $0.presumedSince.map { now.microseconds(since: $0) > Self.presumptionMax } == true
            }
            if edge.closeGap(now) {
                for id in edge.devices.keys {
                    chores.values.unstored.add(Rejection(.warning, of: id, field: "seq", reason: Self.lost))
                }
            }
            if mayCommand, chores.commands.count < Self.commandsMax, edge.askForRebirth(now) {
                let topic = "\(Self.namespace)/\(name.replacing("/", with: "/NCMD/"))"
                chores.commands.append(
                    Publication(topic, SparkplugPayload.rebirth(at: UInt64(clamping: time.microseconds / 1_000))))
            }
            for id in Array(edge.devices.keys) where chores.values.samples.count < PayloadValues.samplesMax {
                chores.values.samples += edge.devices[id]?.repetitions(at: time, now) ?? []
            }
            size += edge.devices.values.reduce(0) { $0 + $1.size }
            // A dead edge node is kept for its last `bdSeq` and its pauses, unless it takes the place of a living one.
            if !edge.devices.isEmpty || edges.count < Self.edgesMax / 2 { edges[name] = edge }
        }
        chores.silent = missing.filter { now.microseconds(since: $0.value) >= Self.missingMax }.map(\.key)
        for id in chores.silent { missing[id] = nil }
        return chores
    }

    /// Values that cannot be named would else vanish while their device seems alive.
    var troubles: [Trouble] {
        edges.filter { $0.value.devices.values.contains(where: \.lacksBirth) }.keys.sorted().prefix(Self.troublesMax)
            .map {
                Trouble(
                    .broker, of: Trouble.subject(naming: $0), .medium, after: Self.patience,
                    "Values of the Sparkplug edge node \($0) are not stored, because its birth was missed. "
                        + "Add sparkplug-rebirth to the broker's topics, or restart that edge node")
            }
    }

    // MARK: Records

    private static func edge(of device: String) -> String {
        device.split(separator: "/", omittingEmptySubsequences: false).prefix(2).joined(separator: "/")
    }

    private func record(of id: DeviceID) -> String {
        guard let edge = edges[Self.edge(of: id.text)], let device = edge.devices[id], !device.birth.definitions.isEmpty
        else { return "" }
        let tree: JSONTree = [
            "bdSeq": edge.session.map { .text("\($0)") }, "sure": .boolean(device.isSure), "metrics": device.birth.tree,
        ]
        return tree.json
    }

    /// The records that have changed, by their topics. An empty one is to be removed.
    mutating func takeRecords() -> [String: String] {
        var records = Dictionary(uniqueKeysWithValues: exchange(&changed, with: []).map { ($0.text, record(of: $0)) })
        if size > 0, listening.last.microseconds(since: listening.written) >= Self.listeningPeriod {
            (records[Self.listeningKey], listening.written) = ("\(listening.last.microseconds)", listening.last)
        }
        return records
    }

    /// Replaces what this reader knows by what another one has stored, but for the edge nodes with unsaved news.
    mutating func adopt(_ records: [String: String], _ now: Moment) {
        if let time = records[Self.listeningKey].flatMap({ Int64($0) }).map(Instant.init) {
            (listening.last, listening.written) = (max(listening.last, time), max(listening.written, time))
            if time < listening.resumedAt ?? .distantPast { listening.before = max(listening.before, time) }
        }
        let own = Set(changed.map { Self.edge(of: $0.text) })
        (edges, missing) = (edges.filter { own.contains($0.key) }, [:])
        for (topic, text) in records where topic != Self.listeningKey && edges.count < Self.edgesMax {
            let name = Self.edge(of: topic)
            guard !own.contains(name), let id = DeviceID(topic), let tree = JSONTree(json: text) else { continue }
            var (edge, device) = (
                edges.removeValue(forKey: name) ?? SparkplugEdge(),
                SparkplugDevice(id, birth: SparkplugBirth(tree["metrics"] ?? .null))
            )
            device.forget(before: now, now)
            device.isSure = tree["sure"] == .boolean(true)
            (edge.devices[id], edge.session, edge.isResumed) = (
                device, tree["bdSeq"]?.text.flatMap { UInt64($0) }, false
            )
            edges[name] = edge
        }
    }

    /// Marks the records for writing that the store lacks or has otherwise, as after a restore.
    mutating func correct(_ records: [String: String]) {
        let ids =
            edges.values.flatMap(\.devices.keys)
            + records.keys.filter { $0 != Self.listeningKey }.compactMap(DeviceID.init(_:))
        changed.formUnion(ids.filter { record(of: $0) != records[$0.text] ?? "" })
    }
}
