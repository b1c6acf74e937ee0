import Formats
import Telemetry

/// What the journal must say about a device.
struct SparkplugCorrection: Hashable, Sendable {
    enum Kind {
        /// The readings of a `SparkplugRun` count nowhere.
        case strike
        /// No reading of one series in the span counts, because a birth may have been missed.
        case disputed
        /// A note says that values stay although nothing has proved them in time.
        case unconfirmed
        /// A note says that a birth may have been missed, although nothing has shown that.
        case unverified
        /// A note says that times may be wrong.
        case shifted
    }

    let kind: Kind
    let device: DeviceID
    let span: ClosedRange<Instant>
    var metric: Metric?
}

/// The readings of one edge node that no `seq` has proved yet. Each ends up proved, struck out or noted
/// (docs/develop/decisions/0059). Spans are in microseconds.
struct SparkplugUnproven: Sendable {
    private struct Readings {
        var runs: [SparkplugRun] = []
        /// The span of the readings that get a note and no strike: beyond the limits, uncounted, or spared by a birth.
        var noted: SparkplugRun?
        /// A hash of the values. A birth that has the same ones spares the readings.
        var digest: UInt64?
        var doubtedAt: Moment?
        /// What the journal's note covers while the readings are open.
        var covered: SparkplugRun?
        /// Whether only the answer to a check has put the readings in doubt.
        var isChecked = false

        var whole: SparkplugRun? { runs.reduce(noted, SparkplugRun.joined) }

        var isEmpty: Bool { runs.isEmpty && noted == nil }

        mutating func note(_ run: SparkplugRun?) { noted = SparkplugRun.joined(noted, run) }

        mutating func spare() { (noted, runs) = (whole, []) }

        mutating func add(_ run: SparkplugRun) {
            runs.append(run)
            guard runs.count > runsMax else { return }
            let oldest = runs.removeFirst()
            guard oldest.isPresumed else { return note(oldest) }
            if let index = runs.firstIndex(where: \.isPresumed) { return runs[index].join(oldest) }
            note(runs[0])
            runs[0] = oldest
        }

        mutating func extend(by run: SparkplugRun) {
            if run.isPresumed, let index = runs.lastIndex(where: \.isPresumed) {
                runs[index].join(run)
            } else {
                add(run)
            }
        }

        func part(after time: Instant) -> Self? {
            var rest = self
            rest.runs = runs.compactMap { $0.part(after: time) }
            rest.noted = noted?.part(after: time)
            return rest.isEmpty ? nil : rest
        }
    }

    /// How long readings wait for their proof before they get a note, and their edge node a check.
    static let waitMax: Int64 = 300_000_000
    /// How long a strike waits for a birth that makes it needless.
    private static let patience: Int64 = 10_000_000
    /// Maximum number of runs for one device, and of devices whose strikes wait.
    private static let runsMax = 256
    private static let devicesMax = Sparkplug.sizeMax

    private var open: [DeviceID: Readings] = [:]
    private var doubted: [DeviceID: Readings] = [:]
    /// The time of the oldest open reading.
    private var oldest: Instant?
    private var drift = SparkplugDrift()
    /// Whether the reader has asked for a birth only because the edge node was quiet.
    var isBeingChecked = false
    /// While `seq` does not count, the time of the last message. Readings before it stay open, but get no strike.
    private var uncountedUntil: Instant?

    init() {}

    /// For how long the oldest open reading has waited for its proof.
    func wait(at time: Instant) -> Int64 { time.microseconds(since: oldest ?? time) }

    private mutating func findOldest() { oldest = open.values.lazy.compactMap(\.whole?.first).min() }

    private mutating func close(_ id: DeviceID) {
        if open.removeValue(forKey: id)?.whole?.first == oldest { findOldest() }
    }

    var hasDoubts: Bool { !doubted.isEmpty }

    mutating func add(_ run: SparkplugRun, of id: DeviceID, digest: UInt64?) {
        var readings = open.removeValue(forKey: id) ?? Readings()
        readings.extend(by: run)
        readings.digest = digest
        (open[id], oldest) = (readings, min(oldest ?? run.first, run.first))
    }

    /// Whether `seq` would show a lost message.
    var isCounted: Bool {
        get { uncountedUntil == nil }
        set { uncountedUntil = newValue ? nil : uncountedUntil ?? .distantPast }
    }

    /// Adds a repetition at the time of a message whose `seq` does not count.
    mutating func add(uncounted time: Instant, of id: DeviceID) {
        open[id, default: Readings()].note(SparkplugRun(at: time))
        oldest = min(oldest ?? time, time)
    }

    /// Without `seq`, the wait ends in a note once the device has sent all its values again.
    mutating func noteValues(of device: SparkplugDevice, at time: Instant, _ now: Moment) {
        guard !isCounted, let whole = open[device.id]?.whole,
            device.hasSentAll(within: time.microseconds(since: whole.first), now)
        else { return }
        close(device.id)
        queue(Readings(noted: whole), of: device.id, unlessReborn: false)
    }

    /// Without `seq`, no later message would end the wait of a dead device.
    mutating func noteDeath(of id: DeviceID) { if !isCounted { doubt(id) } }

    /// Call this when `seq` shows no missing message up to that time.
    mutating func prove(until time: Instant) {
        guard isCounted else { return uncountedUntil = time }
        guard let oldest, time >= oldest else { return }
        open = open.compactMapValues { $0.part(after: time) }
        findOldest()
    }

    /// Call this when the device's values may have changed before its open readings.
    /// - Parameter sure: The time up to which they have not.
    mutating func doubt(_ id: DeviceID, after sure: Instant = .distantPast, unlessReborn: Bool = false) {
        guard var unsure = open[id]?.part(after: sure) else { return }
        if let uncountedUntil {
            unsure.note(open[id]?.whole)
            unsure.runs = unsure.runs.compactMap { $0.part(after: uncountedUntil) }
        }
        close(id)
        queue(unsure, of: id, unlessReborn: unlessReborn)
    }

    private mutating func queue(_ readings: Readings, of device: DeviceID, unlessReborn: Bool) {
        var (readings, id) = (readings, device)
        if doubted[id] == nil, doubted.count >= Self.devicesMax {
            // The devices beyond the limit share a note on their edge node.
            readings.spare()
            (id, readings.digest) = (DeviceID(unchecked: Sparkplug.edge(of: device.text)), nil)
        }
        var all = doubted[id] ?? Readings()
        (all.digest, all.doubtedAt) = (unlessReborn && all.runs.isEmpty ? readings.digest : nil, nil)
        all.isChecked = readings.isChecked && all.runs.isEmpty
        for run in readings.runs { all.add(run) }
        all.note(readings.noted)
        doubted[id] = all
    }

    /// Takes over the readings of a former reader whose `seq` this one does not continue.
    mutating func inherit(_ former: Self) {
        var former = former
        former.doubtAll(unlessReborn: false)
        for (id, readings) in former.doubted { queue(readings, of: id, unlessReborn: false) }
    }

    /// Call this when `seq` can no longer prove the open readings.
    mutating func doubtAll(unlessReborn: Bool) {
        // This spares `close` a search for each device.
        oldest = nil
        for id in Array(open.keys) { doubt(id, unlessReborn: unlessReborn) }
        isBeingChecked = false
    }

    /// Call this for the edge node's birth or death.
    mutating func endSession(isReborn: Bool) {
        for id in Array(open.keys) { open[id]?.isChecked = isReborn && isBeingChecked }
        doubtAll(unlessReborn: isReborn)
    }

    /// A message may have undone a lost change, so a birth with the former values no longer proves anything.
    /// - Parameter id: Nil if the message can be of any device.
    mutating func noteChange(of id: DeviceID?) {
        guard hasDoubts else { return }
        for id in id.map({ [$0] }) ?? Array(doubted.keys) { doubted[id]?.digest = nil }
    }

    /// Call this when the device has read its birth. The same values leave a note, because a change and its reversal
    /// can both be lost.
    mutating func noteBirth(of device: SparkplugDevice, at time: Instant) {
        guard let digest = doubted[device.id]?.digest.take(), digest == device.valuesDigest else { return }
        let end = time.advanced(byMicroseconds: SparkplugClock.tolerance)
        let runs = doubted[device.id]?.runs ?? []
        for run in runs where run.first <= end { doubted[device.id]?.note(run) }
        doubted[device.id]?.runs = runs.compactMap { $0.part(after: end) }
    }

    /// Adds the corrections that are due, until there are `limit`. They stay due until they are settled.
    mutating func collect(into corrections: inout [SparkplugCorrection], limit: Int, _ now: Moment) {
        for (id, var readings) in doubted {
            if readings.doubtedAt == nil { doubted[id]?.doubtedAt = now }
            guard now.microseconds(since: readings.doubtedAt ?? now) >= Self.patience else { continue }
            if exchange(&readings.isChecked, with: false), let time = readings.runs.last?.last {
                if drift.explainsDifference(of: id, at: time) { readings.spare() }
                doubted[id] = readings
            }
            for run in readings.runs where corrections.count < limit {
                corrections.append(SparkplugCorrection(kind: .strike, device: id, span: run.span))
            }
            if let noted = readings.noted, corrections.count < limit {
                corrections.append(SparkplugCorrection(kind: .unconfirmed, device: id, span: noted.span))
            }
        }
    }

    /// Adds the notes on readings that have long waited for a message. It may never come.
    func collectOpen(into corrections: inout [SparkplugCorrection], limit: Int, at time: Instant) {
        guard wait(at: time) >= Self.waitMax else { return }
        for (id, readings) in open where corrections.count < limit {
            guard let whole = readings.whole, time.microseconds(since: whole.first) >= Self.waitMax,
                let span = whole.note(beyond: readings.covered)
            else { continue }
            corrections.append(SparkplugCorrection(kind: .unconfirmed, device: id, span: span))
        }
    }

    mutating func settle(_ correction: SparkplugCorrection) {
        if correction.kind == .unconfirmed { open[correction.device]?.covered = SparkplugRun(over: correction.span) }
        guard var rest = doubted[correction.device] else { return }
        if correction.kind == .strike {
            rest.runs.removeAll { $0.span == correction.span }
        } else if rest.noted?.span == correction.span {
            rest.noted = nil
        }
        doubted[correction.device] = rest.isEmpty ? nil : rest
    }

    // MARK: In the store

    var tree: JSONTree {
        func list(_ all: [DeviceID: Readings]) -> JSONTree {
            .array(
                all.map {
                    [
                        "id": .text($0.text), "runs": .array($1.runs.map(\.tree)), "digest": .whole($1.digest),
                        "noted": $1.noted?.tree, "covered": $1.covered?.tree,
                    ]
                })
        }
        return [
            "open": list(open), "doubted": list(doubted), "drift": drift.tree,
            "uncounted": .whole(uncountedUntil?.microseconds),
        ]
    }

    init(_ tree: JSONTree?) {
        func read(_ key: String) -> [DeviceID: Readings] {
            var all: [DeviceID: Readings] = [:]
            for one in tree?[key]?.elements ?? [] {
                guard let id = one["id"]?.text.flatMap({ DeviceID($0) }) else { continue }
                for run in (one["runs"]?.elements ?? []).compactMap({ SparkplugRun($0) }) {
                    all[id, default: Readings(digest: one["digest"]?.bits)].add(run)
                }
                if let noted = SparkplugRun(one["noted"]) { all[id, default: Readings()].note(noted) }
                all[id]?.covered = SparkplugRun(one["covered"])
            }
            return all
        }
        (open, doubted, drift) = (read("open"), read("doubted"), SparkplugDrift(tree?["drift"]))
        uncountedUntil = tree?["uncounted"]?.instant
        findOldest()
    }
}
