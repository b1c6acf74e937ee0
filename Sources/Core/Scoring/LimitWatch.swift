import Detection
import Telemetry

/// Which limits a series breaks, and since when.
struct LimitWatch: Hashable, Sendable {
    private struct Breach: Hashable, Sendable {
        let limit: String
        let since: Instant
        /// Whether the breach has lasted long enough to be reported.
        var isTold = false
        var isAbove = false
    }

    /// At most one breach per limit. Empty for nearly all series.
    private var breaches: [Breach] = []

    /// Maximum breaches tracked per series. The most severe are kept.
    static let countMax = 8

    var isBreached: Bool { !breaches.isEmpty }

    /// Checks the newest reading of a series against its limits.
    /// - Parameters:
    ///   - limits: The limits, most severe first.
    ///   - usual: The series' typical level and spread, for limits without explicit hysteresis.
    ///   - pause: The device's reporting interval or the time since its last reading, in microseconds. The value may
    ///     have been out of range for that long, and is assumed to hold until the next reading.
    /// - Returns: The most severe breached limit.
    mutating func take(
        _ value: Double, at time: Instant, _ limits: [AlarmLimit], usual: (mean: Double, width: Double), pause: Int64
    ) -> AlarmLimit? {
        var left: [Breach] = []
        var gravest: AlarmLimit?
        for limit in limits where left.count < Self.countMax {
            var breach = breaches.first { $0.limit == limit.id } ?? Breach(limit: limit.id, since: time)
            if breach.isTold ? limit.isBack(value, fromAbove: breach.isAbove, usual: usual) : limit.holds(value) {
                continue
            }
            if !limit.holds(value) { breach.isAbove = value > limit.high ?? .infinity }
            if time.microseconds(since: breach.since) >= limit.patience || pause >= limit.patience {
                breach.isTold = true
            }
            if breach.isTold, gravest == nil { gravest = limit }
            left.append(breach)
        }
        breaches = left
        return gravest
    }
}

extension LimitWatch {
    static let encodedCountMax = 1 + countMax * (1 + AlarmLimit.idBytesMax + 9)

    func encoded() -> [UInt8] {
        guard !breaches.isEmpty else { return [] }
        var bytes = [UInt8(breaches.count)]
        for breach in breaches {
            bytes.append(UInt8(breach.limit.utf8.count))
            bytes += Array(breach.limit.utf8)
            bytes += withUnsafeBytes(of: breach.since.microseconds.littleEndian) { Array($0) }
            bytes.append((breach.isTold ? 1 : 0) | (breach.isAbove ? 2 : 0))
        }
        return bytes
    }

    /// - Returns: nil if the bytes are not a valid encoding.
    init?(decoding bytes: some Collection<UInt8>) {
        var rest = Array(bytes)[...]
        guard let count = rest.popFirst(), count <= Self.countMax else { return nil }
        for _ in 0..<count {
            guard let length = rest.popFirst(), rest.count >= Int(length) + 9,
                let limit = String(validating: rest.prefix(Int(length)), as: UTF8.self)
            else { return nil }
            rest = rest.dropFirst(Int(length))
            let time = rest.prefix(8).reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            let flags = rest[rest.startIndex + 8]
            rest = rest.dropFirst(9)
            breaches.append(
                Breach(
                    limit: limit, since: Instant(microseconds: Int64(bitPattern: time)), isTold: flags & 1 != 0,
                    isAbove: flags & 2 != 0))
        }
        guard rest.isEmpty else { return nil }
    }
}
