import Foundation
import HTTPAPI
import HTTPTypes
import Harness
import Ports
import Telemetry
import Testing

@testable import APIKit

/// The page in a real browser, against the real server with a fake node.
@Suite(.serialized, .drawsThePage)
struct DashboardTests {
    static let evil = "<img src=x onerror=alert(1)>"

    private func fleet(count: Int) -> FakeNode {
        let node = FakeNode()
        node.change { state in
            state.devices = (0..<count).map { index in
                LatestDevice(
                    "device-0\(index)",
                    [
                        LatestMetric("humidity", 40, .normal, score: 0.1),
                        LatestMetric(
                            "temperature", 21.5, index == 3 ? .anomaly : .normal, score: index == 3 ? 0.9 : 0.2),
                    ])
            }
            state.devices.append(
                LatestDevice(
                    Self.evil, [LatestMetric("<b>bold</b>", -7.25, .learning, isSilent: true)], isSilent: true))
        }
        return node
    }

    @Test func thereIsACardADevice() async throws {
        try await inBrowser(fleet(count: 9)) { browser, address in
            try await browser.open(address)
            try await browser.wait(until: "document.querySelectorAll('[data-device]').length === 10")
            let ids = try await browser.value(
                of: "[...document.querySelectorAll('[data-device]')].map(e => e.dataset.device)")
            // Anomalous devices come first, then the others by id.
            let calm = [Self.evil] + (0..<9).filter { $0 != 3 }.map { "device-0\($0)" }
            #expect(ids as? [String] == ["device-03"] + calm)
            let card = "document.querySelector('[data-device=\"device-03\"]')"
            let text = try #require(try await browser.value(of: card + ".innerText") as? String)
            for word in ["device-03", "online", "temperature", "21.5", "unusual", "humidity", "40"] {
                #expect(text.contains(word), "\(word) is missing in \(text)")
            }
            for word in ["anomaly", "80 %", "forest@3"] { #expect(!text.contains(word)) }
            #expect(try await browser.value(of: card + ".dataset.result") as? String == "anomaly")
            let counts = try await browser.value(of: "[...document.querySelectorAll('.count b')].map(e => e.innerText)")
            #expect(counts as? [String] == ["10", "9", "1", "1", "1"])
        }
    }

    @Test func aSilentMetricSaysSoAndNotWhatWasSaidOfItsLastReading() async throws {
        let node = FakeNode()
        node.change { state in
            state.devices = [
                LatestDevice(
                    "a", [LatestMetric("humidity", 40), LatestMetric("temperature", 21.5, .anomaly, isSilent: true)]),
                LatestDevice("b", [LatestMetric("humidity", 40, isSilent: true)], isSilent: true),
            ]
        }
        try await inBrowser(node) { browser, address in
            try await browser.open(address)
            try await browser.wait(until: "document.querySelectorAll('[data-device]').length === 2")
            let badges = try await browser.value(of: "[...document.querySelectorAll('.badge')].map(e => e.innerText)")
            #expect(badges as? [String] == ["", "silent", "silent"])
            let titles = try await browser.value(
                of:
                    "[...document.querySelectorAll('.metric')].map(e => e.title.replace(/since .*[0-9].*/, 'since then'))"
            )
            #expect(
                titles as? [String] == [
                    "humidity: normal", "temperature: no readings since then", "humidity: no readings since then",
                ])
            let states = try await browser.value(
                of: "[...document.querySelectorAll('.status-text')].map(e => e.innerText)")
            #expect(states as? [String] == ["online", "silent"])
            node.change { $0.alarms = [FakeRows.alarm("a", 1)] }
            try await browser.wait(until: "document.getElementById('announcer').textContent.startsWith('Alarm')")
            let announced = try await browser.value(of: "document.getElementById('announcer').textContent")
            #expect(announced as? String == "Alarm, low priority: a, t, outside everything seen so far")
        }
    }

    @Test func whatADeviceSaysStaysText() async throws {
        try await inBrowser(fleet(count: 1)) { browser, address in
            try await browser.open(address)
            try await browser.wait(until: "document.querySelectorAll('[data-device]').length === 2")
            #expect(try await browser.value(of: "document.querySelectorAll('img, b b, .type b').length") as? Int == 0)
            let headings = try await browser.value(of: "[...document.querySelectorAll('h4')].map(e => e.textContent)")
            #expect((headings as? [String])?.contains(Self.evil) == true)
            let types = try await browser.value(of: "[...document.querySelectorAll('.type')].map(e => e.textContent)")
            #expect((types as? [String])?.contains("<b>bold</b>") == true)
        }
    }

    /// Browsers resolve `..` in a path, escaped or not, and proxies refuse some escapes.
    @Test func everyDeviceCanBeOpenedWhateverItsName() async throws {
        let names = [
            ".", "..", "-", "a/b", "../a", "50% pump + fan", "%2E%2E", "a?b=c&d#e", "Kühlraum 🐦", "__proto__",
            Self.evil,
        ]
        let node = FakeNode()
        node.change { state in
            state.rows = names.enumerated().map { DeviceRow($1, readings: UInt64(1_000 + $0)) }
            state.devices = names.map { LatestDevice($0, [LatestMetric("t", 1)]) }
        }
        try await inBrowser(node) { browser, address in
            for (index, name) in names.enumerated() {
                try await browser.open(address)
                let text = String(decoding: try JSONEncoder().encode(name), as: UTF8.self)
                let card = "[...document.querySelectorAll('[data-device]')].find(e => e.dataset.device === \(text))"
                try await browser.wait(until: "\(card) !== undefined")
                _ = try await browser.value(of: "\(card).querySelector('a').click()")
                let about =
                    "document.querySelector('.device-page')?.textContent.match(/\\S+ readings stored/)?.[0] ?? ''"
                try await browser.wait(until: "(\(about)).replace(/\\D/g, '') === '\(1_000 + index)'")
                let title = try await browser.value(of: "document.querySelector('.device-name').textContent")
                #expect(title as? String == name)
            }
        }
    }

    /// A device that sends only invalid readings appears on both its device page and the cluster page.
    @Test func whatIsRefusedIsSaidWithItsReason() async throws {
        let node = fleet(count: 1)
        node.change {
            $0.rows = [DeviceRow("device-00")]
            $0.rejectedDevices = [
                FakeRows.rejected("device-00", readings: 1), FakeRows.rejected(Self.evil), FakeRows.rejected(nil),
            ]
        }
        try await inBrowser(node) { browser, address in
            let notice = "document.querySelector('.device-page .notice:not([hidden])')?.textContent ?? ''"
            try await browser.open(address + "#/device/device-00")
            try await browser.wait(until: "(\(notice)).includes('1 reading was refused')")
            let encoded = try #require(Self.evil.addingPercentEncoding(withAllowedCharacters: .alphanumerics))
            _ = try await browser.value(of: "location.hash = '#/device/\(encoded)'")
            try await browser.wait(until: "(\(notice)).includes('3 readings were refused')")
            let said = try await browser.value(of: notice) as? String
            #expect(said?.contains("metrics[0].value is missing") == true && said?.contains("10.0.0.7") == true)
            _ = try await browser.value(of: "location.hash = '#/cluster'")
            try await browser.wait(until: "document.querySelectorAll('.refused').length === 3")
            let names = try await browser.value(
                of: "[...document.querySelectorAll('.refused .where')].map(e => e.textContent)")
            #expect(names as? [String] == ["device-00", Self.evil, "no device named"])
        }
    }

    @Test func theGraphSurvivesAReload() async throws {
        let node = fleet(count: 2)
        try await inBrowser(node) { browser, address in
            let graph = "document.querySelector('[data-device=\"device-00\"] .graph')"
            try await browser.open(address)
            try await browser.wait(until: "\(graph)?.dataset.points >= 3") { node.tick() }
            let before = try #require(try await browser.value(of: "Number(\(graph).dataset.points)") as? Int)
            try await browser.reload()
            try await browser.wait(until: "\(graph)?.dataset.drawn === 'true'")
            let after = try #require(try await browser.value(of: "Number(\(graph).dataset.points)") as? Int)
            #expect(after >= before)
            let painted = try await browser.value(
                of: """
                    (() => {
                        const line = \(graph).querySelector('path');
                        return line.getBoundingClientRect().width > 50 && getComputedStyle(line).stroke !== 'none';
                    })()
                    """)
            #expect(painted as? Bool == true)
        }
    }

    @Test func aNodeThatIsAwayLeavesTheCardsAndSaysHowOldTheyAre() async throws {
        let node = fleet(count: 1)
        node.change { state in
            state.devices.append(LatestDevice("tank", [LatestMetric("t", 24)]))
            state.alarms = [FakeRows.alarm("tank", 1)]
        }
        let api = try makeAPI(node, files: files(charts: HTTPSettings.defaultChartFolder))
        try await Browser.run { browser in
            try await withServer(api) { port, _ in
                try await browser.open("http://127.0.0.1:\(port)/")
                try await browser.wait(until: "document.querySelectorAll('[data-device]').length === 3")
                try await browser.wait(until: Browser.element(".alarm-present", saying: "now 24"))
            }
            try await browser.wait(until: Browser.element(".alarm-present", saying: "last 24"))
            try await browser.wait(until: "/data is \\d+ s old/.test(document.getElementById('freshness').innerText)")
            #expect(try await browser.value(of: "document.querySelectorAll('[data-device]').length") as? Int == 3)
        }
    }

    @Test func howTheFlockIsCanBeReadAtAGlance() async throws {
        let node = fleet(count: 1)
        func member(_ name: String, _ status: ClusterView.Member.Status) -> ClusterView.Member {
            ClusterView.Member(
                name: name, address: "a", http: "h", status: status, incarnation: 1, ringShare: 0.3, devices: 0,
                version: "0.1.0", since: FakeNode.start)
        }
        try await inBrowser(node) { browser, address in
            for (members, words) in [
                ([member("n0", .alive)], ""),
                ([member("n0", .alive), member("n1", .left)], ""),
                ([member("n0", .alive), member("n1", .alive)], "2 nodes, all well"),
                ([member("n0", .alive), member("<i>", .suspect)], "2 nodes, <i> is suspect"),
                ([member("n0", .alive), member("n1", .dead), member("n2", .suspect)], "3 nodes, 1 suspect, 1 dead"),
            ] {
                node.change { $0.members = members }
                try await browser.open(address)
                try await browser.wait(until: "document.getElementById('node').textContent === 'n0'")
                #expect(try await browser.value(of: "document.getElementById('flock').textContent") as? String == words)
            }
        }
    }

    @Test func nothingInThePageBreaksItsOwnPolicy() async throws {
        let node = fleet(count: 3)
        node.change { $0.rows = [DeviceRow("device-00")] }
        try await inBrowser(node) { browser, address in
            for page in [
                "", "#/device/device-00", "#/anomalies", "#/names", "#/cluster", "#/models", "#/limits", "#/place/Barn",
            ] {
                try await browser.open(address + page)
                try await browser.wait(until: "document.getElementById('page').children.length === 1")
            }
            try await browser.open(address)
            try await browser.wait(until: "document.querySelector('[data-drawn=\"true\"]')") { node.tick() }
            // The fake store has no readings, so history requests return 404.
            #expect(browser.complaints.filter { !$0.contains("/history?") } == [])
        }
    }
}
