package import Gate
package import Logging
package import Ports
import ServiceLifecycle

/// Reloads the key file when it changes, so that keys can be added or revoked without a restart.
package struct KeyWatch: Service, CustomStringConvertible {
    private let book: KeyRegistry
    private let first: [KeyEntry]
    private let read: @Sendable () throws -> KeyList
    private let logger: Logger

    package var description: String { "key watch" }

    /// The interval at which the file is polled.
    private static let pause = Duration.seconds(5)
    /// Polls between repeated logs of the same error. While it lasts, the active keys may differ from the file.
    private static let complaintLooks = 12

    /// - Parameters:
    ///   - first: The entries that `book` was created from.
    ///   - read: Reloads the file.
    package init(
        _ book: KeyRegistry, first: [KeyEntry], logger: Logger, read: @escaping @Sendable () throws -> KeyList
    ) {
        self.book = book
        self.first = first
        self.read = read
        self.logger = logger
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown { await watch() }
    }

    private func watch() async {
        var changes = KeyChanges(first)
        var last: KeyChanges.Finding?
        var looksAlike = 0
        while !Task.isCancelled {
            try? await Task.sleep(for: Self.pause)
            let finding: KeyChanges.Finding
            do { finding = changes.look(at: try read()) } catch { finding = .unusable("\(error)") }
            if case .new(let entries, _) = finding {
                book.replace(with: entries)
                logger.notice("reloaded the API keys", metadata: ["count": "\(entries.count)"])
            }
            looksAlike = finding.complaint == last?.complaint ? looksAlike + 1 : 0
            if looksAlike % Self.complaintLooks == 0 { complain(finding) }
            last = finding
        }
    }

    private func complain(_ finding: KeyChanges.Finding) {
        guard let complaint = finding.complaint else { return }
        if case .unusable = finding {
            // A missing, empty or invalid file neither adds nor revokes any key.
            logger.error(
                "the API key file cannot be used: the previous keys remain valid",
                metadata: ["error": "\(complaint)"])
        } else {
            logger.error(
                "the API key file has invalid lines: only the valid lines apply", metadata: ["error": "\(complaint)"])
        }
    }
}
