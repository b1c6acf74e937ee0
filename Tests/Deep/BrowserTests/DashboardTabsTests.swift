import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DashboardTabsTests {
        @Test func tenTabsShareOneStreamWhateverHappensToItsHolder() async throws {
            let folder = try TemporaryFolder()
            var place = try Nodes.place(in: folder)
            place.environment["STARLING_API_KEYS"] = "admin:\(Desk.key)"
            let node = try NodeProcess.ready(at: place)
            try await Browser.run { browser in
                var desk = Desk(browser: browser, port: node.port)
                for _ in 0..<10 { try await desk.openTab() }
                #expect(try await browser.value(of: "isSecureContext || 'locks' in navigator") as? Bool == false)
                try await desk.expectAllLive()

                try await browser.close(desk.takeLeader())
                try await desk.expectAllLive()

                try await desk.takeLeader()
                try await browser.command("Page.setWebLifecycleState", ["state": "frozen"])
                try await desk.expectAllLive()

                // To the other tabs, a crash is a worker that stops without a word.
                try await desk.takeLeader()
                _ = try await browser.value(of: "spy.worker.terminate()")
                try await desk.expectAllLive()

                try await desk.inEachTab { try await browser.setHidden(true) }
                try await desk.waitForStreams(0)
                let missed = try desk.post()
                try await browser.setHidden(false)
                try await browser.wait(until: Desk.shows(missed))
                try await desk.waitForStreams(1)
                try await desk.inEachTab {
                    let blamedTheNode = try await browser.value(of: "spy.blamed") as? Bool
                    #expect(blamedTheNode == false)
                }

                _ = try await browser.value(of: "setTimeout(() => document.querySelector('#sign-out').click(), 50)")
                try await desk.inEachTab { try await browser.wait(acrossPagesUntil: "document.querySelector('#key')") }
                try await desk.waitForStreams(0)
                #expect(browser.complaints.filter { !$0.hasPrefix("Failed to load resource") } == [])
            }
            try Nodes.stop(node)
        }
    }
}

/// The working tabs of one signed-in browser.
private struct Desk {
    static let key = "starling_of-the-person-with-ten-tabs"

    let browser: Browser
    let port: UInt16
    var tabs: [Browser.Tab] = []
    var value = 700

    /// Takes SharedWorker away, as on a phone, and records what passes between the page and its worker.
    private static let spy = """
        delete window.SharedWorker;
        window.spy = { streamed: [], blamed: false };
        window.Worker = class extends Worker {
            postMessage(id) {
                Object.assign(spy, { id, worker: this });
                this.onmessage = ({ data }) => data.kind === 'readings' && spy.streamed.push(...data.values.map(one => one.value));
                super.postMessage(id);
            }
        };
        new MutationObserver(() => { spy.blamed ||= !document.hidden && !!document.querySelector('#freshness[data-state=stale]'); })
            .observe(document, { subtree: true, attributeFilter: ['data-state'] });
        """

    static func shows(_ value: Int) -> String {
        "document.querySelector('[data-device]')?.textContent.includes('\(value)') && freshness.textContent.trim() === 'live'"
    }

    mutating func openTab() async throws {
        tabs.append(try await browser.newTab())
        try await browser.command("Page.addScriptToEvaluateOnNewDocument", ["source": Self.spy])
        try await browser.command(
            "Emulation.setEmulatedMedia", ["features": [["name": "prefers-reduced-motion", "value": "reduce"]]])
        try await browser.open("http://\(Browser.lanHost):\(port)/")
        if tabs.count == 1 {
            try await browser.type(Self.key, into: "#key")
            try await browser.pressEnter()
        }
        try await browser.wait(acrossPagesUntil: "window.freshness?.textContent.trim() === 'live'")
    }

    func inEachTab(_ body: () async throws -> Void) async throws {
        for tab in tabs {
            browser.use(tab)
            try await body()
        }
    }

    /// A reading sent during a handover reaches every tab, and the next one does so by the only stream.
    mutating func expectAllLive() async throws {
        let during = try post()
        try await inEachTab { try await browser.wait(until: Self.shows(during)) }
        try await waitForStreams(1)
        let after = try post()
        try await inEachTab {
            try await browser.wait(until: "spy.streamed.includes(\(after)) && \(Self.shows(after))")
        }
    }

    /// Removes the tab that holds the stream from the working ones, and directs commands to it.
    @discardableResult
    mutating func takeLeader() async throws -> Browser.Tab {
        let claim = """
            new Promise(resolve => {
                const channel = new BroadcastChannel('starling.stream.1');
                channel.onmessage = ({ data }) => { if (data.state) { channel.close(); resolve(data.claim.id); } };
            })
            """
        let leader = try #require(try await browser.value(of: claim) as? String)
        for (index, tab) in tabs.enumerated() {
            browser.use(tab)
            if try await browser.value(of: "spy.id") as? String == leader { return tabs.remove(at: index) }
        }
        return try #require(nil as Browser.Tab?, "no working tab holds the stream")
    }

    mutating func post() throws -> Int {
        value += 1
        let body = #"{"device_id":"tank","metrics":[{"type":"t","value":\#(value)}]}"#
        #expect(try ask("POST", "/data", body).status == 202)
        return value
    }

    func waitForStreams(_ count: Int) async throws {
        let deadline = Deadline(in: .seconds(30))
        var found = try streams()
        while found != Double(count), !deadline.isPast {
            _ = try await browser.value(of: "new Promise(resolve => setTimeout(resolve, 50))")
            found = try streams()
        }
        #expect(found == Double(count))
    }

    private func streams() throws -> Double? {
        let lines = try ask("GET", "/metrics").text.split(separator: "\n")
        return lines.first { $0.hasPrefix("starling_http_streams ") }?.split(separator: " ").last.flatMap { Double($0) }
    }

    private func ask(_ method: String, _ path: String, _ body: String = "") throws -> HTTPConnection.Answer {
        try HTTPConnection(port: port).ask(
            method, path, headers: [("Content-Type", "application/json"), ("Authorization", "Bearer \(Self.key)")],
            body: Array(body.utf8))
    }
}
