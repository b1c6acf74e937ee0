import Formats
import Telemetry

/// All readings of a device in the span are to be struck out.
struct SparkplugStrike: Hashable, Sendable {
    let device: DeviceID
    let span: ClosedRange<Instant>
}

/// The readings of one edge node that no `seq` has proved yet. Each is either proved or struck out
/// (docs/develop/decisions/0059). Spans are in microseconds.
struct SparkplugUnproven: Sendable {
    private struct Readings {
        var runs: [SparkplugRun] = []
        /// A hash of the values. A birth that has the same ones confirms the readings.
        var digest: UInt64?
        var doubtedAt: Moment?

        mutating func add(_ run: SparkplugRun) {
            if runs.last?.next == run.first { runs[runs.count - 1].join(run) } else { runs.append(run) }
            if runs.count > runsMax, case let oldest = runs.removeFirst() { runs[0].join(oldest) }
        }

        func part(after time: Instant) -> Self? {
            let rest = runs.compactMap { $0.part(after: time) }
            return rest.isEmpty ? nil : Self(runs: rest, digest: digest, doubtedAt: doubtedAt)
        }
    }

    /// How long a strike waits for a birth that makes it needless, and for late readings that it must spare.
    private static let patience: Int64 = 10_000_000
    /// How long before its will an edge node may have lost its connection. It may send the history of that time later.
    private static let keepAliveMax: Int64 = 180_000_000
    /// Maximum number of runs for one device, and of devices whose strikes wait.
    private static let runsMax = 32
    private static let devicesMax = Sparkplug.sizeMax

    private var open: [DeviceID: Readings] = [:]
    private var doubted: [DeviceID: Readings] = [:]
    /// No open reading is older.
    private var oldest = Instant.distantPast
    /// The time from which true readings may lie between the doubted ones.
    private var mixed: Instant?

    init() {}

    var hasDoubts: Bool { !doubted.isEmpty }

    /// The time for a repetition that is due now.
    func time(for device: SparkplugDevice, at present: Instant) -> Instant {
        guard let next = open[device.id]?.runs.last?.next, next > device.newest else { return present }
        return (0...SparkplugRun.roundingMax).contains(present.microseconds(since: next)) ? next : present
    }

    mutating func add(_ time: Instant, of id: DeviceID, digest: UInt64?) {
        open[id, default: Readings()].add(SparkplugRun(at: time))
        open[id]?.digest = digest
        oldest = min(oldest, time)
    }

    /// Call this when `seq` shows that no message up to that time is missing.
    mutating func prove(until time: Instant) {
        guard !open.isEmpty, time >= oldest else { return }
        open = open.compactMapValues { $0.part(after: time) }
        oldest = open.values.flatMap(\.runs).map(\.first).min() ?? .distantFuture
    }

    /// A change that has come in time may be moved behind the last repetition. No run must enclose it.
    mutating func prove(_ id: DeviceID, before changes: some Sequence<Instant>) {
        if let readings = open[id], let time = changes.max() { open[id] = readings.part(after: time) }
    }

    /// Call this when the device's values may have changed before the readings after that time.
    mutating func doubt(_ id: DeviceID, after time: Instant = .distantPast, unlessReborn: Bool = false) {
        guard let readings = open[id]?.part(after: time) else { return }
        open[id] = nil
        guard var all = doubted[id] ?? (doubted.count < Self.devicesMax ? Readings() : nil) else { return }
        (all.digest, all.doubtedAt) = (unlessReborn && all.runs.isEmpty ? readings.digest : nil, nil)
        for run in readings.runs { all.add(run) }
        doubted[id] = all
    }

    /// Call this when `seq` can no longer prove the open readings.
    mutating func doubtAll(unlessReborn: Bool) { for id in Array(open.keys) { doubt(id, unlessReborn: unlessReborn) } }

    mutating func noteDeath(at time: Instant) {
        doubtAll(unlessReborn: false)
        spare([time.advanced(byMicroseconds: -Self.keepAliveMax)])
    }

    mutating func noteBirth(of device: SparkplugDevice, at time: Instant) {
        guard let digest = doubted[device.id]?.digest.take(), digest == device.valuesDigest else { return }
        doubted[device.id] = doubted[device.id]?.part(after: time.advanced(byMicroseconds: SparkplugClock.tolerance))
    }

    /// Keeps the strikes off true readings at these times.
    mutating func spare(_ times: some Sequence<Instant>) {
        if hasDoubts, let time = times.min() { mixed = min(time, mixed ?? time) }
    }

    /// Adds the strikes that are due, until there are about `limit`. They stay due until they are settled.
    mutating func collect(into strikes: inout [SparkplugStrike], limit: Int, _ now: Moment) {
        guard hasDoubts else { return mixed = nil }
        for (id, readings) in doubted {
            if readings.doubtedAt == nil { doubted[id]?.doubtedAt = now }
            guard now.microseconds(since: readings.doubtedAt ?? now) >= Self.patience else { continue }
            for run in readings.runs where strikes.count < limit {
                let spans = run.spans(sparing: mixed ?? run.last, limit: limit - strikes.count)
                strikes += spans.map { SparkplugStrike(device: id, span: $0) }
            }
        }
    }

    mutating func settle(_ strike: SparkplugStrike) {
        let rest = (doubted[strike.device]?.runs ?? []).compactMap {
            strike.span.contains($0.first) ? $0.part(after: strike.span.upperBound) : $0
        }
        if rest.isEmpty { doubted[strike.device] = nil } else { doubted[strike.device]?.runs = rest }
    }

    // MARK: In the store

    var tree: JSONTree {
        func list(_ all: [DeviceID: Readings]) -> JSONTree {
            .array(
                all.map { ["id": .text($0.text), "runs": .array($1.runs.map(\.tree)), "digest": .whole($1.digest)] })
        }
        return ["open": list(open), "doubted": list(doubted), "mixed": .whole(mixed?.microseconds)]
    }

    init(_ tree: JSONTree?) {
        func read(_ key: String) -> [DeviceID: Readings] {
            var all: [DeviceID: Readings] = [:]
            for one in tree?[key]?.elements ?? [] {
                guard let id = one["id"]?.text.flatMap({ DeviceID($0) }) else { continue }
                for run in (one["runs"]?.elements ?? []).compactMap({ SparkplugRun($0) }) {
                    all[id, default: Readings(digest: one["digest"]?.bits)].add(run)
                }
            }
            return all
        }
        (open, doubted, mixed) = (read("open"), read("doubted"), tree?["mixed"]?.instant)
    }
}
