import ArgumentParser
import Foundation
import HTTPAPI
import Telemetry

/// `starling log`: signs a monthly log, and checks a signed one.
struct LogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log",
        abstract: "Signs the log of a month, and checks a signed log against its digest.",
        discussion: """
            A matching digest proves that the log is the one which was signed. It does not prove that the sensors \
            were right, or who signed. Keep the digest outside of Starling, as on the printed page.

            \(ClientAccess.help)

            Examples:
              starling log sign --place "Cold store" --month 2026-11
              starling log check 9f86d081884c7d659a2feaa0c55ad015 --place "Cold store" --month 2026-11
            """,
        subcommands: [Sign.self, Check.self])

    struct Sign: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "sign", abstract: "Keeps a month's log as it is now, for good, and prints its digest.",
            discussion: "Example: starling log sign --place \"Cold store\" --month 2026-11 --by Anna")

        @Option(help: "The place. (default: the whole plant)") var place: String?
        @Option(help: "A month that is over, such as 2026-11.") var month: String
        @Option(help: .init("Who signs. (default: the name of the key)", valueName: "name")) var by: String?
        @Option(help: NodeClient.urlHelp) var url = NodeClient.defaultURL

        func run() async throws {
            let request = JSONWriter.object {
                $0.member("place", place)
                $0.member("month", month)
                $0.member("by", by)
            }
            let (status, body) = try await NodeClient.post("/report/sign", to: url, json: request)
            guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
            StandardOutput.put("\(try NodeClient.decode([String: String].self, body, from: url)["digest"] ?? "")")
        }
    }

    struct Check: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "check",
            abstract: "Computes the digest of a signed log anew. Exits 1 unless it is the given one.",
            discussion: "Example: starling log check 9f86d081884c7d659a2feaa0c55ad015 --file log-2026-11.json")

        /// Nobody can make another log whose digest begins with so many given digits.
        private static let digitsMin = 32

        @Argument(help: "The digest on the printed page, or at least its first 32 digits.") var digest: String
        @Option(help: "The place. (default: the whole plant)") var place: String?
        @Option(help: "The month, such as 2026-11.") var month: String?
        @Option(help: "Check this copy of /report?format=signed instead, without a node.") var file: String?
        @Option(help: NodeClient.urlHelp) var url = NodeClient.defaultURL

        func validate() throws {
            guard (month == nil) != (file == nil) else { throw ValidationError("pass either --month or --file") }
            guard digest.count >= Self.digitsMin, digest.allSatisfy(\.isHexDigit) else {
                throw ValidationError("give at least the first \(Self.digitsMin) digits of the digest")
            }
        }

        func run() async throws {
            let query = NodeClient.query([("place", place), ("month", month), ("format", "signed")])
            let bytes =
                if let file { try SmallFile.read(file, bytesMax: SignedLog.bytesMax) } else {
                    try await NodeClient.fetch("/report" + query, from: url)
                }
            guard case let found = SignedLog.digest(of: bytes), found.hasPrefix(digest.lowercased()),
                let log = try? JSONDecoder().decode(SignedLog.self, from: Data(bytes))
            else {
                throw Failure("This is not the log that has that digest. Check the digits, the place and the month.")
            }
            StandardOutput.put(
                "The log of \(log.place ?? "the plant"), \(log.month), is as \(log.by) signed it at \(log.at). Addenda are not part of it."
            )
        }
    }
}
