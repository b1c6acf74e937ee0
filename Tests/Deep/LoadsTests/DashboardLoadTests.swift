import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests the dashboard with 10,000 named devices in 200 places, open alarms and 5,000 readings per second, and
    /// prints the figures. It watches the memory for a minute, or for `STARLING_DASHBOARD_MINUTES`.
    @Suite(.tags(.alone), .timeLimit(.minutes(90)), .needs(.browser))
    struct DashboardLoadTests {
        /// The run is cut into at most this many parts, with a measurement of memory after each.
        private static let partsMax = 6
        /// The readings of a series that its sparkline keeps. The page's memory grows until all are full.
        private static let sparklineReadings = 32
        /// Memory that has grown by this factor counts as a leak.
        private static let growthMax = 1.25
        /// Seconds between a device's messages. Each message has two metrics.
        private static let interval = 4

        private static var minutes: Double {
            ProcessInfo.processInfo.environment["STARLING_DASHBOARD_MINUTES"].flatMap(Double.init) ?? 1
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
                let isWhole =
                    "document.querySelector('.table').ariaRowCount === '\(1 + Self.placesCount + Self.devicesCount)'"
                try await browser.wait(until: isWhole)
                try await Self.tell(browser, after: "the start")
                try Self.fillSparklines(flock)
                try await Self.expectNoLeak(browser)
                for share in [0.25, 0.5, 0.99, 0] { try await Self.jump(browser, to: share) }
                // On a busy machine a node may miss one response, so wait for the next.
                try await browser.wait(until: "document.getElementById('freshness').innerText === 'live'")
                try await browser.type("device-00001", into: "#search")
                try await browser.wait(until: Browser.element(".row", saying: "+\(Self.wideMetricsCount - 3)"))
                try await browser.open("about:blank")
                try await browser.open(urls[0])
                try await browser.wait(until: isWhole)
                try await Self.measureFrames(browser)
                try await Self.expectSmall(browser)
                #expect(browser.complaints == [])
            }
            #expect(try fleet.terminate(within: .seconds(30)) == .code(0))
            for index in 0..<3 { _ = try flock.stop(index) }
        }

        private static func fillSparklines(_ flock: FlockProcess) throws {
            func accepted() throws -> Int { try flock.running.map { try $0.ledger().accepted }.reduce(0, +) }
            let wanted = try accepted() + 2 * devicesCount * sparklineReadings
            try flock.running[0].expect("the load goes on", within: .seconds(600)) { try accepted() >= wanted }
        }

        /// Leaves the page open. Its memory must stay flat, and the same check must then find a planted leak.
        private static func expectNoLeak(_ browser: Browser) async throws {
            let parts = min(partsMax, max(1, Int(minutes / 5)))
            let length = minutes / Double(parts)
            let first = try await keptBytes(browser)
            func leaks() async throws -> Bool { try await keptBytes(browser) >= first * growthMax }
            for part in 1...parts {
                print("the page's thread, ms:", try await waits(of: browser, seconds: length * 60))
                try await tell(browser, after: "\(length * Double(part)) min")
                let hasLeaked = try await leaks()
                #expect(!hasLeaked, "part \(part)")
            }
            let numbers = Int(first / 2) / MemoryLayout<Double>.size
            _ = try await browser.value(of: "window.leak = new Array(\(numbers)).fill(0.5), 0")
            let isFound = try await leaks()
            #expect(isFound, "the check misses a leak of half the page's memory")
            _ = try await browser.value(of: "delete window.leak")
        }

        /// The script memory that a garbage collection leaves.
        private static func keptBytes(_ browser: Browser) async throws -> Double {
            try await browser.command("HeapProfiler.collectGarbage")
            let metrics = try await browser.metrics()
            let heap = try #require(metrics["JSHeapUsedSize"])
            print("without garbage: \(Int(heap / 1e3)) kB, \(Int(metrics["Nodes"] ?? 0)) DOM nodes")
            return heap
        }

        /// Scrolls to a share of the list, and waits until rows are on the screen there.
        private static func jump(_ browser: Browser, to share: Double) async throws {
            let script = """
                (box => scrollBy(0, box.top + \(share) * box.height))(document.querySelector('.table').getBoundingClientRect())
                """
            _ = try await browser.value(of: script)
            try await browser.wait(
                until: """
                    [...document.querySelectorAll('.row:not([hidden])')].map(row => row.getBoundingClientRect())
                      .filter(box => box.bottom > 0 && box.top < innerHeight).length > 5
                    """)
            try await expectSmall(browser)
        }

        /// The page holds only the rows near the screen.
        private static func expectSmall(_ browser: Browser) async throws {
            let rows = try #require(try await browser.value(of: "document.querySelectorAll('.row').length") as? Int)
            let heap = try await browser.metrics()["JSHeapUsedSize"] ?? .infinity
            #expect(rows < 60 && heap < 200e6)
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

        /// On a saturated machine Chromium may stop drawing a tab for good during a long scroll, although the page's thread
        /// runs. So this comes last, and the number of frames is only a figure.
        private static func measureFrames(_ browser: Browser) async throws {
            let frames = try #require(try await browser.value(of: "(\(scrolling))(\(framesCount))") as? [Int]).sorted()
            func at(_ percent: Int) -> Int { frames.isEmpty ? 0 : frames[frames.count * percent / 100] }
            print(
                "\(frames.count) of \(framesCount) frames while it scrolls, ms: median \(at(50)), p95 \(at(95)),",
                "p99 \(at(99)), longest \(frames.last ?? 0), \(frames.count { $0 > 50 }) stalls over 50")
        }

        private static let framesCount = 600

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
