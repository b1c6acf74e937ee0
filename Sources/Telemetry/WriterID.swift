/// Identifies one process run that writes a log. It is random per start, and kept in the log and its checkpoint.
///
/// It distinguishes cases that a position cannot: this run's commit whose response was lost, an earlier run's commit
/// still in flight, and another process started from a copy of the data directory.
package struct WriterID: Hashable, Sendable, CustomStringConvertible {
    package let number: UInt64

    /// The writer of checkpoints created by releases that did not claim them.
    package static let unclaimed = WriterID(0)
    /// The writer of a checkpoint whose own writer has continued under a new log id. No process commits in this name.
    package static let retired = WriterID(.max)

    package init(_ number: UInt64) {
        self.number = number
    }

    package init(using random: inout some RandomNumberGenerator) {
        number = random.next()
    }

    package var description: String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
