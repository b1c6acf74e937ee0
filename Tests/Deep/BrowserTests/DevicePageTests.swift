import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What a device's page shows, and what its address keeps.
    @Suite(.timeLimit(.minutes(5)), .needs(.browser))
    struct DevicePageTests {
        @Test func alarmsRangesAndMetricsAreWhereTheyBelong() async throws {
            try await Shift.run { shift, plant in
                try plant.tank("tank-3", warm: -2_400..<0)
                try await anAlarmIsShownOnceInPlainWords(shift)
                try await theUsualRangeCoversTheWholeSpan(shift)
                try await theAddressKeepsRangeAndZoom(shift)
                try await anAlarmOfTheWholeDeviceIsOnNoChart(shift, plant)
                try await allOfThreeHundredMetricsAreReachable(shift, plant)
                try await theAddressKeepsSearchAndMetric(shift)
                try await aReaderGetsChartsWhileOtherRoutesFail(shift)
            }
        }

        private func back(_ shift: Shift) async throws { _ = try await shift.browser.value(of: "history.back()") }

        private func anAlarmIsShownOnceInPlainWords(_ shift: Shift) async throws {
            try await shift.openDevice("tank-3")
            try await shift.waitForChart("panel.anomalies === '8' && panel.alarm === 'medium'")
            try await shift.see("No other events", in: ".past-events")
            let text = try await shift.browser.texts(of: "main").joined()
            #expect(text.ranges(of: "than usual").count == 1, "\(text)")
            #expect(["σ", " sure", "@", "anomal", "model"].filter { text.contains($0) } == [])
            try await shift.click(".alarm [data-act=acknowledge]")
            try await shift.see("Seen", in: ".alarm-record")
        }

        private func theUsualRangeCoversTheWholeSpan(_ shift: Shift) async throws {
            try await shift.openDevice("tank-3?range=24h")
            try await shift.click("[aria-label=Earlier]")
            try await shift.waitForChart("panel.anomalies === '0' && panel.points > 280")
            #expect(try await shift.painted(at: 4.13, "green > red + 50") > 95)
            try await shift.see("Usually 3.", in: ".usual-key")
        }

        private func theAddressKeepsRangeAndZoom(_ shift: Shift) async throws {
            try await shift.openDevice("tank-3?range=6h")
            // The alarm's row pushes the chart down when it arrives.
            try await shift.see("Seen", in: ".alarm-record")
            try await shift.click(".segment", saying: "7 d")
            try await shift.waitForChart("axis.max - axis.min > 6 * 864e5")
            try await shift.drag(from: shift.chartPoint(0.7, value: 10), to: shift.chartPoint(0.8, value: 10))
            try await shift.waitForChart("axis.max - axis.min < 864e5")
            let span = try await shift.chartSpan()
            try await shift.browser.reload()
            try await shift.waitForChart()
            #expect(try await shift.chartSpan() == span)
            for preset in ["7 d", "6 h"] {
                try await back(shift)
                try await shift.see(preset, in: ".segment[aria-pressed=true]")
            }
            try await shift.click("[data-act=period]")
            try await shift.choose("2020-03-01T22:00", in: ".editor [name=from]")
            try await shift.click(".editor button", saying: "Show")
            try await shift.see("at most 31 days", in: ".editor-error")
            try await shift.choose("2020-03-02T06:00", in: ".editor [name=to]")
            try await shift.click(".editor button", saying: "Show")
            try await shift.waitForChart("location.hash.endsWith('from=1583100000000&to=1583128800000')")
            try await shift.see("No readings in this period", in: ".plot-note")
        }

        private func anAlarmOfTheWholeDeviceIsOnNoChart(_ shift: Shift, _ plant: Plant) async throws {
            try plant.upload("pump", -3 * Plant.day..<0, every: 90, types: ["flow", "power", "speed"]) { second in
                let load = plant.noise()
                return [second < -2 * Plant.hour ? load : -load, load, load].map { 50 + 10 * $0 + 0.2 * plant.noise() }
            }
            try plant.onlyAlarm(of: "pump") { $0.what == "together" }
            try await shift.browser.resize(1_920, 1_080, isDark: true)
            try await shift.openDevice("pump")
            try await shift.browser.wait(until: "document.querySelectorAll('[data-loading=false]').length === 3")
            try await shift.see("No other events", in: ".past-events")
            #expect(try await shift.browser.texts(of: ".alarm").count == 1)
            let calm = ".metric-panel[data-anomalies='0'][data-alarm=''][data-result=normal] h2"
            try await shift.see(exactly: ["flow", "power", "speed"], in: calm)
            // Each line has its own chart and title, so no colour has to tell two metrics apart.
            let lines =
                "Object.values(Chart.instances).map(one => one.data.datasets.filter(set => set.borderColor).length)"
            #expect(try await shift.wholeNumbers(lines) == [1, 1, 1])
        }

        private func allOfThreeHundredMetricsAreReachable(_ shift: Shift, _ plant: Plant) async throws {
            try plant.ask("PUT", "/limits/plc", #"{"type":"ch-287","high":1,"for":"0s"}"#)
            let metrics = (1...300).map { #"{"type":"ch-\#($0)","value":\#($0)}"# }.joined(separator: ",")
            try plant.ask("POST", "/data", #"{"device_id":"plc","metrics":[\#(metrics)]}"#)
            try await shift.job("the alarm of a device with 300 metrics") {
                try await shift.click(".alarm[data-of=plc] .where")
                try await shift.waitForChart("panel.type === 'ch-287' && panel.anomalies === '1'")
            }
            try await shift.openDevice("plc")
            try await shift.see("300 metrics", in: ".metric-finder")
            let order = "[...document.querySelectorAll('.metric-panel')].map(one => Number(one.dataset.type.slice(3)))"
            #expect(try await shift.wholeNumbers(order) == [287] + (1...300).filter { $0 != 287 })
            _ = try await shift.browser.value(of: "document.querySelector('[data-type=ch-300]').scrollIntoView()")
            try await shift.see("ch-300", in: ".metric-panel[data-points='1']")
            let kept = "[Object.keys(Chart.instances).length, document.querySelectorAll('canvas').length]"
            #expect(try await shift.wholeNumbers(kept).allSatisfy { $0 <= 14 })
        }

        private func theAddressKeepsSearchAndMetric(_ shift: Shift) async throws {
            // Going back restores this position, and only a panel near the screen has a chart.
            _ = try await shift.browser.value(of: "scrollTo(0, 0)")
            try await shift.browser.type("CH-29", into: ".metric-finder input")
            try await shift.click(".metric-title", saying: "ch-292")
            try await shift.browser.reload()
            try await shift.waitForChart("panel.type === 'ch-292'")
            try await shift.see("11 of 300 metrics", in: ".metric-finder")
            for first in ["ch-29", "ch-287"] {
                try await back(shift)
                try await shift.waitForChart("panel.type === '\(first)'")
            }
        }

        private func aReaderGetsChartsWhileOtherRoutesFail(_ shift: Shift) async throws {
            let source = #"""
                const real = fetch;
                window.fetch = async (path, options) => {
                    if (path === '/session') return Response.json({ signed_in: true, scopes: ['read'] });
                    const isAway = /^\/(usual|names|anomalies)/.test(path);
                    return isAway ? new Response('', { status: 503 }) : real(path, options);
                };
                """#
            try await shift.browser.command("Page.addScriptToEvaluateOnNewDocument", ["source": source])
            try await shift.openDevice("plc?q=287")
            try await shift.waitForChart("panel.points === '1' && panel.limits === '1'")
            try await shift.see("not known", in: ".past-events")
            try await shift.click("[data-act=more-metric]")
            let offered = try await shift.browser.texts(of: ":is(.device-head, .device-alarms, .panels) button")
            #expect(offered == ["What else changed?", "ch-287", "More", "CSV"])
            try await shift.openDevice("pump")
            try await shift.see(exactly: ["flow", "power", "speed"], in: ".metric-panel[data-anomalies='0'] h2")
            try await shift.see("may be unmarked", in: ".plot-note")
            try await shift.openDevice("tank-3")
            try await shift.waitForChart("panel.anomalies === '8'")
        }
    }
}
