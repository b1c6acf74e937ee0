package import Telemetry

/// The recent past of one cue: when it failed its test, and when it did not (docs/develop/decisions/0076).
package struct CueTrack: Hashable, Sendable {
    /// Readings that follow each other and say the same. It holds until the next run.
    package struct Run: Hashable, Sendable {
        /// Raw values are on the wire.
        package enum Word: UInt8, Sendable {
            case given = 0
            case failed = 1
            /// No reading, but the time from which the one before no longer counts.
            case silent = 2
            /// A sensor's error, or a word that says nothing.
            case unknown = 3
        }

        package var first: Instant
        package var last: Instant
        package let word: Word

        package init(_ word: Word, from first: Instant, through last: Instant? = nil) {
            (self.word, self.first, self.last) = (word, first, last ?? first)
        }
    }

    package static let runsMax = 512
    /// Runs are kept for the oldest reading that is still judged, and for the rest that may have begun before it.
    static let keptFor = ReadingBatch.bufferedAgeMax + Circumstance.lengthMax

    /// Oldest first.
    package private(set) var runs: [Run] = []
    /// The microseconds between the last two readings that said the same; 0 for a sender of changes.
    package private(set) var step: Int64 = 0

    init() {}

    /// - Returns: nil unless the runs are in order.
    package init?(_ runs: [Run], step: Int64) {
        guard runs.allSatisfy({ $0.first <= $0.last }), zip(runs, runs.dropFirst()).allSatisfy({ $0.last < $1.first })
        else { return nil }
        (self.runs, self.step) = (runs, max(0, step))
    }

    var newest: Instant? { runs.last { $0.word != .silent }?.last }
    var present: Run.Word? { runs.last?.word }

    var pauses: CuePauses {
        var pauses = CuePauses()
        for (run, end) in zip(runs, runs.dropFirst().map(\.first) + [.distantFuture]) {
            if run.word == .failed { pauses.add(run.first..<end) } else if run.word == .given { pauses.end() }
        }
        return pauses
    }

    /// Takes readings in any order. Of two with one time, the later counts.
    /// - Parameter isFollowed: Whether the readings after it will be added too, so that none need be guessed.
    /// - Returns: false if `pauses` are sure to be the same.
    @discardableResult
    mutating func add(_ word: Run.Word, at time: Instant, isFollowed: Bool = false) -> Bool {
        let next = runs.partitionPoint { $0.first <= time }
        guard next > 0 else { return put([Run(word, from: time)], in: 0..<0) }
        var (own, parts) = (runs[next - 1], [Run]())
        guard own.word != word || own.last < time else { return false }
        let isBeforeSilence = own.last < time && next < runs.count && runs[next].word == .silent
        if isBeforeSilence { postponeSilence(at: next, by: time.microseconds(since: own.last)) }
        guard own.word != word else {
            (step, runs[next - 1].last) = (time.microseconds(since: own.last), time)
            return isBeforeSilence && put([], in: next..<next)
        }
        // A steady sender's run has had a further reading one step later.
        if time < own.last {
            let back = isFollowed ? own.last : min(time.advanced(byMicroseconds: max(1, step)), own.last)
            parts = [Run(own.word, from: back, through: own.last)]
        }
        own.last = min(own.last, time.advanced(byMicroseconds: -1))
        return put((own.first < time ? [own] : []) + [Run(word, from: time)] + parts, in: next - 1..<next)
    }

    /// Ends a pause that no reading ends.
    mutating func fallSilent(at time: Instant) {
        guard let last = runs.last, last.word == .failed, last.last < .distantFuture else { return }
        put([Run(.silent, from: max(time, last.last.advanced(byMicroseconds: 1)))], in: runs.count..<runs.count)
    }

    /// Lets the newest reading count again.
    mutating func resume() { if present == .silent { runs.removeLast() } }

    /// Forgets readings that turn out not to be the newest.
    mutating func cut(after time: Instant) {
        runs.removeAll { $0.first > time }
        if let last = runs.last?.last { runs[runs.count - 1].last = min(last, time) }
    }

    /// Takes the owner's track, and keeps what that lacks of the past.
    mutating func follow(_ other: CueTrack) {
        cut(after: other.runs.first?.first.advanced(byMicroseconds: -1) ?? .distantFuture)
        step = other.step
        put(other.runs, in: runs.count..<runs.count)
    }

    /// A reading that comes after a silence was noticed, and is from before it, shows that the silence began later.
    private mutating func postponeSilence(at index: Int, by delay: Int64) {
        let start = runs[index].first.advanced(byMicroseconds: delay)
        guard index + 1 < runs.count, start < runs[index + 1].first else {
            runs.remove(at: index)
            return
        }
        runs[index] = Run(.silent, from: start)
    }

    @discardableResult
    private mutating func put(_ new: [Run], in place: Range<Int>) -> Bool {
        runs.replaceSubrange(place, with: new)
        var joined: [Run] = []
        for run in runs {
            if joined.last?.word == run.word { joined[joined.count - 1].last = run.last } else { joined.append(run) }
        }
        let oldest = (joined.last?.last ?? .epoch).advanced(byMicroseconds: -Self.keptFor)
        runs = Array(joined[max(0, joined.partitionPoint { $0.first <= oldest } - 1)...].suffix(Self.runsMax))
        return true
    }
}
