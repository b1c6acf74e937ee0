import Formats
import Foundation
import Logging
import Platform

/// Keeps in the data folder the corrections that would be lost with a reader that cannot save its state
/// (docs/develop/decisions/0059). Each line has one.
struct SparkplugDoubtFile: Sendable {
    private let path: String
    private let logger: Logger
    /// What this node's former readers have left, until the journal has it.
    private(set) var left: Set<SparkplugCorrection>
    private var written: Set<SparkplugCorrection>
    private var isFailing = false

    init(in folder: String, logger: Logger) {
        (path, self.logger) = (folder + "/sparkplug-doubts", logger)
        let lines = Array(FileManager.default.contents(atPath: path) ?? Data()).split(separator: UInt8(ascii: "\n"))
        left = SparkplugCredit(["due": .array(lines.compactMap { JSONTree(parsing: $0) })]).due
        written = left
    }

    mutating func settle(_ corrections: some Sequence<SparkplugCorrection>) { left.subtract(corrections) }

    /// A failure holds up no reading, because limits must work with a full disk.
    mutating func keep(_ doubts: Set<SparkplugCorrection>) {
        guard case let all = left.union(doubts), all != written else { return }
        do {
            try DurableFile.write(all.map { SparkplugCredit.tree(of: $0).json + "\n" }.joined(), to: path)
            (written, isFailing) = (all, false)
        } catch {
            guard !exchange(&isFailing, with: true) else { return }
            logger.warning("cannot save which Sparkplug values are in doubt", metadata: ["reason": "\(error)"])
        }
    }
}
