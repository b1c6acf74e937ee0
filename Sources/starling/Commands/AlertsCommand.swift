import ArgumentParser
import Formats
import Foundation
import Node
import Platform
import Ports
import Telemetry

/// `starling alerts`.
struct AlertsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alerts",
        abstract: "Checks the receivers that nodes send alerts to.",
        discussion: """
            To list alarms, use 'starling alarms'.

            Examples:
              starling alerts test ntfy+https://ntfy.sh/my-farm
            """,
        subcommands: [AlertsTestCommand.self])
}

/// `starling alerts test`.
struct AlertsTestCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Sends one test message to a receiver and prints its answer.",
        discussion: """
            Needs no running node, and reads the same environment variables as one. Rules (--webhook-rules) do not \
            apply to the test. Exits with 1 if the receiver does not accept the message.

            Examples:
              starling alerts test ntfy+https://ntfy.sh/my-farm
              starling alerts test alertmanager+http://127.0.0.1:9093
              starling alerts test mailto:anna@example.org --smtp smtp://mail.example.org
              starling alerts test phone --config node.json
            """)

    @Argument(help: "An address as --webhook takes it, or the name of one in the node's settings.")
    var receiver: String

    @Option(help: .init("The node's settings file.", valueName: "file"))
    var config: String?

    @Option(help: .init("The mail server for mailto:, as for a node.", valueName: "address"))
    var smtp: String?

    @Option(name: .customLong("public-url"), help: .init("The dashboard's address, for the link.", valueName: "url"))
    var publicURL: String?

    func run() async throws {
        let settings = try settings()
        let urls = try WebhookAssembly.urls(settings)
        let chosen = urls.filter { isAddress || $0.target.name == receiver }
        guard !chosen.isEmpty else {
            let names = urls.map(\.target.name).joined(separator: ", ")
            let known = urls.isEmpty ? "give an address, or the node's settings with --config" : "there are \(names)"
            throw UsageError.told("no receiver is called '\(receiver)'; \(known)", command: "alerts test")
        }
        let poster = try WebhookAssembly.poster(chosen, settings, version: Starling.version)
        var failures: [String] = []
        for target in poster.targets {
            let now = SystemClock().instant
            let answer = await poster.post(Self.delivery(to: target, settings, at: now), at: now)
            var said = ""
            if case .answered(_, _, let words) = answer, !words.isEmpty { said = " It said: \(words)" }
            if let trouble = Self.trouble(with: answer) {
                failures.append("\(target.label) did not take the test message: \(trouble).\(said)")
            } else if case .answered(let status, _, _) = answer {
                // Workflows answers before it runs the flow.
                let caveat = target.form == "teams" ? " Check that the card has appeared in Teams." : ""
                StandardOutput.put("\(target.label) took the test message with status \(status).\(said)\(caveat)")
            }
        }
        await poster.close()
        guard failures.isEmpty else { throw Failure(failures.joined(separator: " ")) }
    }

    private var isAddress: Bool { receiver.contains(":") }

    private func settings() throws -> NodeSettings {
        if Mailbox(receiver) != nil { throw UsageError.told("write it as mailto:\(receiver)", command: "alerts test") }
        do { if isAddress { _ = try ReceiverAddress(receiver) } } catch {
            throw UsageError.told("the address is not valid; expected \(error.expected)", command: "alerts test")
        }
        let table = Setting.table
        var flags: [Setting: String] = isAddress ? [table.webhook: receiver, table.webhookRules: "none"] : [:]
        flags[table.smtp] = smtp
        flags[table.publicURL] = publicURL
        do { return try SettingsLoader(flags: flags, config: config).settings } catch let error as SettingsError {
            throw UsageError.told(error.message, command: "alerts test")
        }
    }

    private static func trouble(with answer: PostAnswer) -> String? {
        switch answer {
        case .unanswered(let reason): reason
        case .answered(200..<300, _, _): nil
        case .answered(let status, _, _) where (300..<400).contains(status):
            "status \(status); give the address that it redirects to"
        case .answered(429, _, _): "status 429, too many requests; try again later"
        case .answered(let status, _, _) where status < 500: "status \(status); check the address and its key or token"
        case .answered(let status, _, _): "status \(status); try again later"
        }
    }

    /// Has the members of a real alert, so that a program that receives webhooks can read it.
    private static func delivery(to target: AlertTarget, _ settings: NodeSettings, at now: Instant) -> AlertDelivery {
        let id = AlertID("starling-test/test/\(now.microseconds)")
        let text = "This is a test of Starling's alerts, sent from \(settings.name). Nothing is wrong."
        let body: JSONTree = [
            "id": .text(id.text), "event": .text("start"), "kind": .text(AlertMessage.testKind),
            "device_id": .text("starling-test"), "type": .text("test"), "start": .text(now.description),
            "peak": .text(now.description), "end": .null, "score": .number(0), "value": .number(0),
            "reason": .text(text), "finding": ["kind": .text(AlertMessage.testKind), "text": .text(text)],
            "occasion": .text("first"),
            "model": .text("none"), "priority": .text("low"), "url": settings.publicURL.map { .text($0 + "/") },
            "flock": .text(""), "node": .text(settings.name),
        ]
        return AlertDelivery(
            key: .init(alert: id, event: .start, target: target.id), body: body.bytes, created: now, next: now)
    }
}
