import Ports
package import Telemetry

/// The latest verdicts that a slot has sent to each origin, kept for retries.
package struct VerdictCache: Hashable, Sendable {
    private struct Replies: Hashable, Sendable {
        let origin: LogID
        var givenAt: Moment
        /// In the order of positions.
        var verdicts: [CachedVerdict] = []
    }

    /// How long verdicts are kept, in microseconds. Callers give up much sooner.
    package static let kept: Int64 = 30_000_000
    /// An emptied list of verdicts keeps its memory up to this capacity, or twice what the next call needs.
    private static let spareMax = 8

    /// Sorted by origin. A search among the few takes less time than a hash.
    private var all: [Replies] = []

    var byOrigin: [LogID: [CachedVerdict]] { Dictionary(uniqueKeysWithValues: all.map { ($0.origin, $0.verdicts) }) }

    /// When `forgetOld` will next find something to drop.
    var dueAt: Moment? { all.indices.lazy.map { all[$0].givenAt }.min()?.advanced(byMicroseconds: Self.kept) }

    /// Lends out an origin's verdicts, with room for those of a part. The origin has moved past earlier positions.
    mutating func take(of origin: LogID, for part: ScoreCall.Part) -> [CachedVerdict] {
        guard let index = index(of: origin) else { return [] }
        var given = exchange(&all[index].verdicts, with: [])
        let passed = given.indices.first { given[$0].position >= part.start } ?? given.count
        if passed < given.count {
            given.removeFirst(passed)
        } else if given.capacity > max(Self.spareMax, 2 * part.readings.count) {
            given = []
        } else {
            while !given.isEmpty { given.removeLast() }
        }
        given.reserveCapacity(given.count + part.readings.count)
        return given
    }

    mutating func keep(_ given: consuming [CachedVerdict], of origin: LogID, at now: Moment) {
        let index = index(of: origin) ?? add(origin, at: now)
        all[index].givenAt = now
        all[index].verdicts = given
    }

    /// Adds the verdicts of another owner. On a conflict, that of the newer call wins.
    mutating func merge(_ others: [LogID: [CachedVerdict]], at now: Moment) {
        for (origin, theirs) in others {
            let both = (index(of: origin).map { all[$0].verdicts } ?? []) + theirs
            let newest = Dictionary(both.map { (Key($0), $0.asker.call) }, uniquingKeysWith: max)
            var taken: Set<Key> = []
            let given = both.filter { newest[Key($0)] == $0.asker.call && taken.insert(Key($0)).inserted }
            keep(given.sorted { $0.position < $1.position }, of: origin, at: now)
        }
    }

    mutating func forgetOld(_ now: Moment) {
        guard let dueAt, dueAt <= now else { return }
        all.removeAll { $0.givenAt.advanced(byMicroseconds: Self.kept) <= now }
    }

    /// Two steps of `StatePrefetch`.
    @inline(__always) mutating func prefetchOrigins() { all.prefetch(first: 1) }

    @inline(__always) mutating func prefetchVerdicts(of origin: LogID) {
        guard let index = index(of: origin) else { return }
        all[index].verdicts.prefetch(first: 2)
    }

    @inline(__always) private func index(of origin: LogID) -> Int? { all.indices.first { all[$0].origin == origin } }

    private mutating func add(_ origin: LogID, at now: Moment) -> Int {
        let index = all.firstIndex { origin < $0.origin } ?? all.count
        all.insert(Replies(origin: origin, givenAt: now), at: index)
        return index
    }

    private struct Key: Hashable {
        let position: LogPosition
        let reading: Reading
        let writer: WriterID

        init(_ one: CachedVerdict) { (position, reading, writer) = (one.position, one.reading, one.asker.writer) }
    }
}

/// A verdict sent to an origin. A log that lost its newest records reuses their positions, so a retry must match
/// the reading as well.
package struct CachedVerdict: Hashable, Sendable {
    package let position: LogPosition
    package let reading: Reading
    package let verdict: Verdict
    package internal(set) var asker: SlotCore.CallOrigin

    package init(position: LogPosition, reading: Reading, verdict: Verdict, asker: SlotCore.CallOrigin = .init()) {
        self.position = position
        self.reading = reading
        self.verdict = verdict
        self.asker = asker
    }
}

extension ArraySlice<CachedVerdict> {
    /// Searches the leading verdicts. One that this process run of the origin got is preferred to that of another run.
    func index(of reading: Reading, at position: LogPosition, _ writer: WriterID) -> Int? {
        let same = prefix { $0.position == position }
        return same.lastIndex { $0.reading == reading && $0.asker.writer == writer }
            ?? same.firstIndex { $0.reading == reading }
    }
}
