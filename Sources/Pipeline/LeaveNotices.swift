import Core
package import Ports
import Synchronization
import Telemetry

/// Holds departed nodes' notices, and caches the checkpoints last read.
///
/// A notice stays when its readings are stored, because the store may step back at any later time.
package final class LeaveNotices: Sendable {
    private struct State {
        /// The latest notice for each log.
        var words: [LogID: LeaveNotice] = [:]
        var rows: [Checkpoint] = []
    }

    /// Maximum number of notices, equal to the maximum cluster size. Those of stored logs make room for new ones.
    package static let wordsMax = 4_096

    private let state = Mutex(State())

    package init() {}

    package func hear(_ word: LeaveNotice) {
        state.withLock { state in
            if state.words[word.log] == nil, state.words.count >= Self.wordsMax {
                let stored = state.words.values.filter { $0.position >= $0.end }
                guard let shortest = stored.min(by: { $0.end < $1.end }) else { return }
                state.words[shortest.log] = nil
            }
            state.words[word.log] = word.following(state.words[word.log])
        }
    }

    package func forget(_ word: LeaveNotice) {
        state.withLock { if $0.words[word.log] == word { $0.words[word.log] = nil } }
    }

    /// Notes how far each log is stored. A later run that has claimed a log answers for the rest of it.
    /// - Returns: the notices that these checkpoints do not reflect.
    package func compare(with rows: [Checkpoint]) -> [LeaveNotice] {
        state.withLock { state in
            rows.compactMap { row in
                guard let word = state.words[row.log] else { return nil }
                state.words[row.log]?.position = word.applies(to: row) ? min(row.position, word.end) : word.end
                return word.applies(to: row) && row.accepted < word.end ? word : nil
            }
        }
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
            // A log has no checkpoint if the store was unreachable for its node's entire run, or has stepped back to before it.
            return known
                + words.values.map { word in
                    Checkpoint(
                        log: word.log, node: word.source?.node ?? "", writer: word.writer,
                        position: rows == nil ? word.position : .start,
                        accepted: word.end)
                }
        }
    }
}
