import Ports
import Telemetry

/// Where a series has faults that were found out of order. A further late reading there may change their alarms.
struct LateFaults: Hashable, Sendable {
    /// The records of one breach, or of neighbouring ones if there are too many.
    private struct Group: Hashable, Sendable {
        /// From the first to the last reading that is known to break a limit.
        var times: ClosedRange<Instant>
        var end = Instant.distantFuture

        mutating func add(_ other: Group) {
            if other.times.upperBound > times.upperBound { end = other.end }
            times = min(other.times.lowerBound, times.lowerBound)...max(other.times.upperBound, times.upperBound)
        }
    }

    /// The closest of so many in a day are part of one alarm.
    private static let groupsMax = 64

    /// In the order of their times.
    private var groups: [Group] = []

    var spans: [ClosedRange<Instant>] { groups.map(\.times) }

    func contains(_ time: Instant) -> Bool { groups.contains { $0.times.contains(time) } }

    func has(after: Instant, through: Instant) -> Bool {
        groups.contains { after < $0.times.upperBound && $0.times.lowerBound <= through }
    }

    /// From when the readings must be checked again, now that one for this time has come.
    func start(changedAt time: Instant) -> Instant? {
        groups.lazy.filter { $0.times.lowerBound < time && time < $0.end }.map(\.times.lowerBound).min()
    }

    mutating func note(_ faults: [AnomalyEpisode]) {
        for fault in faults { note(from: fault.limitSince ?? fault.start, through: fault.start, end: fault.provenEnd) }
    }

    mutating func note(from: Instant, through: Instant, end: Instant? = nil) {
        let from = min(from, through)
        var new = Group(times: from...through, end: end ?? .distantFuture)
        for old in groups where old.times.overlaps(from...through) { new.add(old) }
        groups.removeAll { $0.times.overlaps(new.times) }
        groups.insert(new, at: groups.partitionPoint { $0.times.lowerBound < from })
        guard groups.count > Self.groupsMax else { return }
        let gaps = zip(groups, groups.dropFirst()).map { $1.times.lowerBound.microseconds(since: $0.times.upperBound) }
        let closest = gaps.indices.min { gaps[$0] < gaps[$1] } ?? 0
        let next = groups.remove(at: closest + 1)
        groups[closest].add(next)
    }

    mutating func forget(before time: Instant) { groups.removeAll { $0.times.upperBound < time } }
}

/// Each group is written as three times.
extension LateFaults {
    private static let groupBytes = 24
    static let encodedCountMax = groupsMax * groupBytes

    func encoded() -> [UInt8] {
        var writer = ByteWriter()
        for time in groups.flatMap({ [$0.times.lowerBound, $0.times.upperBound, $0.end] }) {
            writer.write(time.microseconds)
        }
        return writer.bytes
    }

    init(decoding bytes: ArraySlice<UInt8>) {
        bytes.prefix(Self.encodedCountMax).withUnsafeBytes {
            var reader = ByteReader($0)
            while let times = try? (0..<3).map({ _ in Instant(microseconds: try reader.readInt64()) }) {
                groups.append(Group(times: times[0]...max(times[0], times[1]), end: times[2]))
            }
        }
    }
}
