import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The manual that a node serves.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct ManualTests {
        @Test func everyLinkOfThePagesAndOfTheManualLeadsToItsPart() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder()))
            let dashboard = Inputs.repository.appending(path: "Sources/Dashboard").path
            var waiting = ["/manual/README.md"]
            for path in try FileManager.default.subpathsOfDirectory(atPath: dashboard) where path.hasSuffix(".js") {
                let source = try String(contentsOfFile: dashboard + "/" + path, encoding: .utf8)
                waiting += source.matches(of: /"([\w\/-]+\.md[#\w-]*)"/).map { "/manual/\($0.1)" }
            }
            #expect(waiting.count > 10)
            var pages: [String: String] = [:]
            while let link = waiting.popLast() {
                let parts = link.split(separator: "#").map(String.init)
                if pages[parts[0]] == nil {
                    let answer = try node.get(parts[0])
                    #expect(answer.status == 200, "\(link)")
                    pages[parts[0]] = answer.text
                    let base = URL(string: "http://node" + parts[0])
                    let content = answer.headers["content-type"]?.hasPrefix("text/html") == true ? answer.text : ""
                    for match in content.matches(of: /<(?:a href|img src)="([^":]+)"/) {
                        let url = try #require(URL(string: String(match.1), relativeTo: base)?.absoluteURL)
                        if url.path != "/" { waiting.append(url.path + (url.fragment.map { "#" + $0 } ?? "")) }
                    }
                }
                if parts.count > 1 { #expect(pages[parts[0]]?.contains("id=\"\(parts[1])\"") == true, "\(link)") }
            }
            #expect(pages.count > 80 && pages["/manual/images/first-steps.png"] != nil)
            for path in ["../openapi.json", "%2E%2E/openapi.json", "use", "use/../README.md"] {
                #expect(try node.get("/manual/" + path).status == 404, "\(path)")
            }
        }

        @Test(.needs(.browser))
        func aPageLinksToItsPartWhichFitsAPhone() async throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder()))
            try await Browser.run { browser in
                try await browser.open("http://127.0.0.1:\(node.port)/#/setup")
                try await browser.wait(
                    until: "document.querySelector('#help').href.endsWith('/manual/getting-started.md')")
                for (name, path) in [("manual", "getting-started.md"), ("manual-tables", "send/mqtt.md")] {
                    try await browser.open("http://127.0.0.1:\(node.port)/manual/\(path)")
                    try await Walk(browser).look(name)
                }
            }
        }
    }
}
