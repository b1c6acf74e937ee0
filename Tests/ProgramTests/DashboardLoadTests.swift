import Foundation
import Harness
import Testing

extension ProgramTests {
    /// Tests the dashboard with 10,000 named devices in 200 places, open alarms and 5,000 readings per second, and
    /// prints the figures. It runs for seconds by default. Set `STARLING_DASHBOARD_MINUTES=60` for the full duration.
    @Suite(.tags(.alone), .timeLimit(.minutes(90))) struct DashboardLoadTests {
        /// The run is cut into at most this many parts, with a measurement of memory after each.
        private static let partsMax = 6
        /// Seconds between a device's messages. Each message has two metrics.
        private static let interval = 4

        private static var minutes: Double {
            ProcessInfo.processInfo.environment["STARLING_DASHBOARD_MINUTES"].flatMap(Double.init) ?? 0.2
        }

        /// Records every long task (over 50 ms) on the page's main thread, and the frame that shows the first alarm.
        private static let watch = """
            window.longTasks = [];
            new PerformanceObserver(list => { for (const task of list.getEntries()) longTasks.push(task.duration); })
                .observe({ type: 'longtask', buffered: true });
            new MutationObserver((_, observer) => {
                if (!document.querySelector('.alarm')) return;
                observer.disconnect();
                requestAnimationFrame(() => setTimeout(() => (window.firstAlarm = Math.round(performance.now()))));
            }).observe(document, { childList: true, subtree: true });
            """

        @Test func tenThousandDevicesStayCalm() async throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            try Self.furnish(flock.running[0])
            let urls = flock.running.map { "http://127.0.0.1:\($0.port)" }
            let fleet = try ChildProcess(
                try Programs.starling(),
                [
                    "simulate", "--server", urls.dropFirst().joined(separator: ","), "--devices",
                    "\(Self.devicesCount)", "--interval", "\(Self.interval)",
                ], output: folder.file("fleet.log"))
            try await Browser.run { browser in
                try await browser.command("Page.addScriptToEvaluateOnNewDocument", ["source": Self.watch])
                // Chromium gives few frames to a page that it does not consider on screen.
                try await browser.command("Emulation.setFocusEmulationEnabled", ["enabled": true])
                try await browser.resize(1440, 900, isDark: false)
                try await browser.open(urls[0])
                try await browser.wait(until: "document.querySelector('.count b')?.textContent === '10,000'")
                try await browser.command("Network.clearBrowserCache")
                for cache in ["empty", "filled"] {
                    try await browser.open("about:blank")
                    try await browser.open(urls[0])
                    try await browser.wait(until: "window.firstAlarm")
                    print("first alarm, cache \(cache):", try await browser.value(of: "firstAlarm") ?? "?", "ms")
                }
                try await browser.wait(until: "document.querySelectorAll('.row:not([hidden])').length > 5")
                let rowCount = "document.querySelector('.table').ariaRowCount"
                try await browser.wait(until: "\(rowCount) === '\(1 + Self.placesCount + Self.devicesCount)'")
                try await Self.tell(browser, after: "the start")
                try await Self.run(browser)
                try await Self.scroll(browser, at: urls[0])
                let rows = try #require(try await browser.value(of: "document.querySelectorAll('.row').length") as? Int)
                #expect(rows < 60)
                // On a busy machine a node may miss one response, so wait for the next.
                try await browser.wait(until: "document.getElementById('freshness').innerText === 'live'")
                #expect(browser.complaints == [])
                let heap = try await browser.metrics()["JSHeapUsedSize"] ?? .infinity
                #expect(heap < 200e6)
                try await browser.type("device-00001", into: "#search")
                try await browser.wait(until: Browser.element(".row", saying: "+\(Self.wideMetricsCount - 3)"))
            }
            #expect(try fleet.terminate(within: .seconds(30)) == .code(0))
            for index in 0..<3 { _ = try flock.stop(index) }
        }

        /// Leaves the page open. Memory must stay flat after the first part, in which the sparklines fill up.
        private static func run(_ browser: Browser) async throws {
            let parts = min(partsMax, max(1, Int(minutes / 5)))
            let length = minutes / Double(parts)
            var heaps: [Double] = []
            for part in 1...parts {
                print("the page's thread, ms:", try await waits(of: browser, seconds: length * 60))
                try await tell(browser, after: "\(length * Double(part)) min")
                try await browser.command("HeapProfiler.collectGarbage")
                let metrics = try await browser.metrics()
                let heap = try #require(metrics["JSHeapUsedSize"])
                heaps.append(heap)
                print("without garbage: \(Int(heap / 1e3)) kB, \(Int(metrics["Nodes"] ?? 0)) DOM nodes")
            }
            #expect(heaps[parts - 1] < heaps[0] * 1.25, "\(heaps)")
        }

        private static func tell(_ browser: Browser, after time: String) async throws {
            let heap = (try await browser.metrics()["JSHeapUsedSize"] ?? 0) / 1e6
            let paint = try await browser.value(
                of: "Math.round(performance.getEntriesByName('first-contentful-paint')[0]?.startTime)")
            let long = try await browser.value(
                of: "longTasks.length + ' over 50 ms, longest ' + Math.round(Math.max(0, ...longTasks))")
            print(
                "after \(time): first content \(paint ?? "?") ms, script memory \(Int(heap)) MB,",
                "renderers \(try browser.rendererMegabytes()) MB, tasks: \(long ?? "?")")
        }

        /// Measures how long a task waits for the page's main thread, which users feel as input delay.
        private static func waits(of browser: Browser, seconds: Double) async throws -> String {
            let sample = """
                new Promise(resolve => {
                    const late = [];
                    const end = performance.now() + \(seconds * 1_000);
                    const channel = new MessageChannel();
                    let sent = 0;
                    channel.port1.onmessage = () => {
                        late.push(performance.now() - sent);
                        if (performance.now() < end) return setTimeout(send, 40);
                        late.sort((one, other) => one - other);
                        const at = share => late[Math.floor(late.length * share)].toFixed(1);
                        resolve(`${late.length} waits: median ${at(0.5)}, p99 ${at(0.99)}, p99.9 ${at(0.999)}, longest ${late.at(-1).toFixed(0)}`);
                    };
                    const send = () => { sent = performance.now(); channel.port2.postMessage(0); };
                    send();
                })
                """
            return try await browser.value(of: sample) as? String ?? ""
        }

        /// On a saturated machine Chromium now and then stops drawing a tab for good, although the page's thread runs.
        /// The remaining frames are then scrolled in a new tab.
        private static func scroll(_ browser: Browser, at url: String) async throws {
            var frames: [Int] = []
            for _ in 0..<tabsMax {
                frames += try #require(
                    try await browser.value(of: "(\(scrolling))(\(framesCount - frames.count))") as? [Int])
                guard frames.count < framesCount else { break }
                print("Chromium stopped drawing after \(frames.count) frames")
                try await browser.open("about:blank")
                try await browser.newTab()
                try await browser.command("Emulation.setFocusEmulationEnabled", ["enabled": true])
                try await browser.resize(1440, 900, isDark: false)
                try await browser.open(url)
                try await browser.wait(until: "document.querySelector('.count b')?.textContent === '10,000'")
            }
            try #require(frames.count == framesCount)
            frames.sort()
            let (median, p95, p99) = (
                frames[framesCount / 2], frames[framesCount * 95 / 100], frames[framesCount * 99 / 100]
            )
            print(
                "frames while it scrolls, ms: median \(median), p95 \(p95), p99 \(p99), longest \(frames.last ?? 0),",
                "\(frames.count { $0 > 50 }) stalls over 50")
        }

        private static let (framesCount, tabsMax) = (600, 6)

        /// Only a page that stands still fails. The pace of its frames depends on what the load leaves of the machine.
        private static let scrolling = """
            count => new Promise((resolve, reject) => {
                const frames = [];
                let [last, beat] = [0, performance.now()];
                const start = beat;
                const watch = setInterval(() => {
                    const now = performance.now();
                    if (now - beat > 30000) reject(new Error(`the page stood still for 30 s after ${frames.length} frames`));
                    beat = now;
                    if (frames.length < count && now - Math.max(last, start) < 10000) return;
                    clearInterval(watch);
                    resolve(frames);
                }, 250);
                const step = time => {
                    if (last > 0) frames.push(Math.round(time - last));
                    last = time;
                    scrollBy(0, 137);
                    if (frames.length < count) requestAnimationFrame(step);
                };
                requestAnimationFrame(step);
            })
            """
    }
}
