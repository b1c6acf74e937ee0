/// A failed log call. The code determines the caller's handling; the message advises the operator.
package struct LogError: Error, Hashable, Sendable, CustomStringConvertible {
    package enum Code: Hashable, Sendable {
        /// The log has reached its limit. Nothing was written; `trim` frees space.
        case full
        /// The disk has no room for the next piece of the log: nothing was written; try again later.
        case diskFull
        /// Too many calls are queued, or the process is out of descriptors or memory. Nothing was written; retry.
        case busy
        /// The records do not fit the log: wrong position, too large, or not encodable. Nothing was written.
        case invalidRecords
        /// A write or sync failed. The log refuses appends until a restart rereads the disk, because a retried sync
        /// could falsely report success.
        case failed
        case closed
        /// The cursor belongs to a retired log or matches no segment: get a new one.
        case staleCursor
        /// Another process (or another log in this one) holds the data folder.
        case locked
        /// The data folder cannot be made, read or written.
        case folder
        /// The folder's content is from another version, mixes two logs, or is unreadable. An operator must intervene.
        case unusable
    }

    package let code: Code
    package let message: String

    package init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    package var description: String { message }

    /// This error as an append's result: anything but a temporary shortage becomes `.failed`.
    var closesLog: LogError {
        switch code {
        case .diskFull, .busy, .failed: self
        default: LogError(.failed, message)
        }
    }
}
