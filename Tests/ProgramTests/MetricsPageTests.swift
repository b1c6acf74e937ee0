import Foundation
import Harness
import Testing

@testable import ProgramKit

/// Generates the table at the end of docs/reference/metrics.md from a node's `/metrics`, and checks that the committed
/// page matches it.
@Suite(.tags(.waits), .timeLimit(.minutes(1))) struct MetricsPageTests {
    private static let command = "UPDATE_DOCS=1 swift test --filter MetricsPageTests"
    private static let marker = "<!-- The rest of this page is generated from a node's /metrics. -->\n"
    private static let header = "\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n"
    private static let page = Inputs.repository.appending(path: "docs/reference/metrics.md")
    /// Texts in the sources that only look like the name of a metric.
    private static let otherNames: Set<String> = ["starling_key"]

    private struct Family {
        let name: String
        let help: String
        var kind = ""
        var labels: Set<String> = []

        var row: String {
            let cells = [
                "`\(name)`", kind, labels.sorted().map { "`\($0)`" }.joined(separator: ", "),
                help.replacingOccurrences(of: "|", with: "\\|"),
            ]
            return "| \(cells.joined(separator: " | ")) |\n"
        }
    }

    /// Reads the Prometheus text format, in which a family's `# TYPE` and samples follow its `# HELP`.
    private static func families(in text: String) -> [Family] {
        var families: [Family] = []
        for line in text.split(separator: "\n") {
            if let match = line.wholeMatch(of: /[#] HELP (\w+) (.*)/) {
                families.append(Family(name: String(match.output.1), help: String(match.output.2)))
            } else if let last = families.indices.last {
                if let match = line.wholeMatch(of: /[#] TYPE \w+ (\w+)/) {
                    families[last].kind = String(match.output.1)
                } else {
                    let labels = line.matches(of: /(\w+)=/).map { String($0.output.1) }
                    families[last].labels.formUnion(labels.filter { $0 != "le" })
                }
            }
        }
        return families.sorted { $0.name < $1.name }
    }

    /// The metrics of a new node. It has a broker's address, because only an MQTT reader exports those of MQTT.
    private static func scrape() throws -> String {
        let folder = try TemporaryFolder()
        let broker = try SilentServer()
        defer { withExtendedLifetime(broker) {} }
        let place = try Nodes.place(in: folder, ["--mqtt", "mqtt://127.0.0.1:\(broker.port)"])
        let node = try NodeProcess.ready(at: place)
        // The reader may start after the node is ready.
        let deadline = Deadline(in: .seconds(20))
        while try !node.get("/metrics").text.contains("count=\"replaced_times\""), !deadline.isPast {
            node.process.nap(20)
        }
        let text = try node.get("/metrics").text
        try Nodes.stop(node)
        return text
    }

    /// The names that the sources spell out. They include those of metrics that a new node does not export.
    private static func namesInSources() throws -> Set<String> {
        let sources = Inputs.repository.appending(path: "Sources")
        var names: Set<String> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: sources.path) where path.hasSuffix(".swift") {
            let text = try String(contentsOf: sources.appending(path: path), encoding: .utf8)
            guard text.contains("\"starling_") else { continue }
            names.formUnion(text.matches(of: /"(starling_[a-z0-9_]+)"/).map { String($0.output.1) })
        }
        return names.subtracting(otherNames)
    }

    @Test func thePageListsEveryMetric() throws {
        let page = try String(contentsOf: Self.page, encoding: .utf8)
        let marker = try #require(page.range(of: Self.marker))
        let rows = Self.families(in: try Self.scrape()).map(\.row)
        let expected = String(page[..<marker.upperBound]) + Self.header + rows.joined()
        if ProcessInfo.processInfo.environment["UPDATE_DOCS"] == "1" {
            try expected.write(to: Self.page, atomically: true, encoding: .utf8)
        } else if page != expected {
            Issue.record("docs/reference/metrics.md is out of date. Regenerate it with: \(Self.command)")
        }

        let names = try Self.namesInSources()
        #expect(names.count > 40, "the test must see the sources")
        // The exporter appends these endings to the names of counters and timers that lack them.
        let endings = ["", "_total", "_seconds"]
        let missing = names.filter { name in !endings.contains { expected.contains("| `\(name)\($0)` |") } }
        #expect(missing.isEmpty, "export these from the node's start, or add their rows above the marker")
    }
}
