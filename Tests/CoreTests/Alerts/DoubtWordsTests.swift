import Alerting
import Foundation
import Ports
import Telemetry
import Testing

/// The page translates a hold by its whole text, and that of a doubt has a length in it.
struct DoubtWordsTests {
    @Test(arguments: [
        "4 σ above its usual level", "base load at 03:00: 5.9 instead of 2 since 2027-01-05",
    ])
    func thePageHasEachDoubtInGerman(reason: String) throws {
        let bench = AlertBench.sender()
        var episode = AlertBench.episode("d", 0)
        episode.finding = Finding(parsing: reason)
        episode.finding.isUnconfirmed = true
        let plan = DeliveryPlan(
            Alarm(Alert(episode, fate: .unwanted)), conversations: [:], settings: bench.core.settings,
            names: NameCatalogue(), at: bench.time)
        let detail = try #require(plan.statuses.first).detail
        let file = URL(filePath: #filePath).appending(path: "../../../../Sources/Dashboard/words/de/terms.js")
        let isKnown = try String(contentsOf: file.standardized, encoding: .utf8).contains("\"\(detail)\":")
        #expect(detail.hasPrefix("until it has lasted") && isKnown, "\(detail)")
    }
}
