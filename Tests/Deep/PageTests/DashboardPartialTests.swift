import Harness
import Ports
import Testing

@testable import APIKit

@Suite(.drawsThePage) struct DashboardPartialTests {
    /// The page polls a large fleet once a minute. Three rounds at that pace would outlast the minute of the wait.
    @Test func thePageRetriesAPartialAnswerSoon() async throws {
        let node = FakeNode()
        node.change { state in
            state.devices = (0..<2_100).map { LatestDevice("device-\($0)", [LatestMetric("t", 1)]) }
            state.missing = ["n1"]
        }
        try await inBrowser(node) { browser, address in
            let freshness = "document.getElementById('freshness').innerText"
            try await browser.open(address)
            try await browser.wait(until: freshness + ".includes('no answer from n1')")
            let asked = node.now.latestQueries.count
            try await browser.wait(until: freshness + " === 'live'") {
                if node.now.latestQueries.count >= asked + 2 { node.change { $0.missing = [] } }
            }
            #expect(browser.complaints == [])
        }
    }
}
