import Core
package import Ports
import Synchronization
package import Telemetry
import Upkeep

/// Holds departed nodes' notices until the checkpoints have long reflected them, and caches the checkpoints last read.
package final class LeaveNotices: Sendable {
    private struct State {
        /// The latest notice for each log.
        var words: [LogID: LeaveNotice] = [:]
        /// Since when each log's checkpoint has reflected its notice.
        var reflectedSince: [LogID: Moment] = [:]
        var rows: [Checkpoint] = []
    }

    /// Maximum number of notices, equal to the maximum cluster size. Further logs rely on checkpoints alone.
    package static let wordsMax = 4_096

    private let state = Mutex(State())

    package init() {}

    package func hear(_ word: LeaveNotice) {
        state.withLock { state in
            guard state.words[word.log] != nil || state.words.count < Self.wordsMax else { return }
            if let known = state.words[word.log], known.writer == word.writer, word.end < known.end { return }
            (state.words[word.log], state.reflectedSince[word.log]) = (word, nil)
        }
    }

    package func forget(_ word: LeaveNotice) {
        state.withLock {
            if $0.words[word.log] == word { ($0.words[word.log], $0.reflectedSince[word.log]) = (nil, nil) }
        }
    }

    /// Forgets a notice that a later run has superseded. A notice that the checkpoint reflects stays as long as a log
    /// keeps stored readings, because the store may step back.
    package func compare(_ word: LeaveNotice, with row: Checkpoint, now: Moment) {
        let since = state.withLock { state -> Moment? in
            guard state.words[word.log] == word else { return nil }
            let since = row.accepted < word.end ? nil : state.reflectedSince[word.log] ?? now
            state.reflectedSince[word.log] = since
            return since
        }
        if !word.applies(to: row) || now.microseconds(since: since ?? now) >= KeptSegments.keptFor { forget(word) }
    }

    package var words: [LeaveNotice] { state.withLock { Array($0.words.values) } }

    /// - Parameter rows: the current checkpoints; nil uses the cached ones while the store is unreachable.
    /// - Returns: the checkpoints, with `accepted` raised to the end that each log's node reported.
    package func complete(_ rows: [Checkpoint]?) -> [Checkpoint] {
        state.withLock { state in
            if let rows { state.rows = rows }
            var words = state.words
            var known = state.rows
            for place in known.indices {
                guard let word = words.removeValue(forKey: known[place].log), word.applies(to: known[place]) else {
                    continue
                }
                known[place].accepted = max(known[place].accepted, word.end)
            }
            // A log has no checkpoint if the store was unreachable for its node's entire run.
            return known
                + words.values.map { word in
                    Checkpoint(
                        log: word.log, node: word.source?.node ?? "", writer: word.writer, position: word.position,
                        accepted: word.end)
                }
        }
    }
}
