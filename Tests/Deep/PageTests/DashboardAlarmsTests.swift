import Harness
import Ports
import Telemetry
import Testing

@testable import APIKit

/// The first page under strain: a flood of alarms, a device with many metrics, a store that is away.
@Suite(.drawsThePage) struct DashboardAlarmsTests {
    private let node = FakeNode()

    @Test func theFirstPageStaysUsableAndHonest() async throws {
        node.change { state in
            state.devices = [
                LatestDevice("plc", (1..<300).map { LatestMetric("channel-\($0)", 1) } + [LatestMetric("t", 24)])
            ]
            state.alarms = (0..<300).map { FakeRows.alarm("d\($0)", Int64($0 - 300)) }
            state.alarms.append(FakeRows.alarm("plc", 5, priority: .medium))
            state.alarms += (0..<5).map { FakeRows.alarm("gone-\($0)", 5, kind: .silence) }
        }
        try await inBrowser(node) { browser, address in
            try await browser.resize(390, 844, isDark: false)
            try await browser.open(address)
            try await onAPhone(browser)
            try await browser.resize(1_440, 900, isDark: false)
            try await browser.reload()
            try await underThePointer(browser)
            try await withoutTheStore(browser)
            try await inAFlood(browser)
        }
    }

    private func onAPhone(_ browser: Browser) async throws {
        try await browser.wait(until: Browser.element(".card", saying: "296 more metrics"))
        try await browser.wait(until: Browser.element(".missing summary", saying: "5 devices are silent"))
        try await browser.wait(until: "document.querySelector('.card .type').textContent === 't'")
        #expect(try await browser.value(of: "document.querySelector('.card').offsetHeight < 400") as? Bool == true)
        #expect(try await browser.texts(of: ".alarm .where") == ["plc", "d0", "d1", "d2", "d3", "d4"])
        let isInSight = """
            document.querySelector('.open-alarms .alarm').getBoundingClientRect().bottom
                <= document.querySelector('.nav').getBoundingClientRect().top
            """
        #expect(try await browser.value(of: isInSight) as? Bool == true)
        #expect(try await browser.audit() == [])
    }

    private func underThePointer(_ browser: Browser) async throws {
        let top = "Math.round(document.querySelector('[data-of=d2]').getBoundingClientRect().top)"
        try await browser.wait(until: Browser.element("[data-of=d2]"))
        let before = try #require(try await browser.value(of: top) as? Int)
        _ = try await browser.value(
            of: """
                window.hand = setInterval(() => document.querySelector('[data-of=d2]')
                    .dispatchEvent(new PointerEvent('pointermove')), 100)
                """)
        try await browser.click("[data-of=d0] button", saying: "Seen")
        try await browser.wait(until: Browser.element("[data-of=d0]", saying: "Undo seen"))
        node.change { state in
            state.alarms.removeAll { $0.alert.episode.kind == .silence || $0.alert.episode.series.device.text == "d1" }
            state.alarms.append(FakeRows.alarm("boiler", 9, priority: .high))
        }
        try await browser.wait(until: Browser.element(".sentence", saying: "boiler"))
        #expect(try await browser.value(of: top) as? Int == before)
        _ = try await browser.value(of: "clearInterval(hand)")
        try await browser.wait(until: "document.querySelector('.alarm').dataset.of === 'boiler'")
    }

    private func inAFlood(_ browser: Browser) async throws {
        try await browser.click("[data-alarms=low]", saying: "299 low")
        try await browser.wait(until: Browser.element("[data-alarms=low][aria-pressed=true]"))
        try await browser.click("button", saying: "Mark 6 shown as seen")
        try await browser.wait(until: Browser.element("button", saying: "Undo for 6"))
        let seen = node.now.alarms.filter { $0.acknowledgement != nil }.map(\.alert.episode.series.device.text)
        #expect(seen == ["d0", "d2", "d3", "d4", "d5", "d6", "d7"])
        try await browser.click("[data-alarms=low]")
        try await browser.click(".open-alarms button", saying: "Show 50 of 293 more")
        #expect(try await browser.texts(of: ".open-alarms .alarm").count == 56)
        try await browser.click("button", saying: "Undo for 6")
        try await browser.wait(until: Browser.element("[data-alarms=unseen]", saying: "300 not seen"))
    }

    private func withoutTheStore(_ browser: Browser) async throws {
        node.change { $0.storeError = StoreError(.unavailable, "away") }
        try await browser.wait(until: Browser.element(".sentence", saying: "The last list had 301 alarms"))
        // A note goes away by itself, on a busy machine before the click has returned.
        let note = Browser.element(".note", saying: "Not done")
        _ = try await browser.value(of: "setInterval(() => window.wasTold ||= Boolean(\(note)), 20)")
        try await browser.click(".alarm button", saying: "Seen")
        try await browser.wait(until: "window.wasTold")
        try await browser.reload()
        try await browser.wait(until: Browser.element(".sentence", saying: "The alarms cannot be read"))
        #expect(try await browser.value(of: "document.title") as? String == "(?) Starling")
        node.change { $0.storeError = nil }
        try await browser.wait(until: Browser.element(".sentence", saying: "301 alarms, the gravest"))
    }
}
