import Foundation
import Harness
import Testing

/// A person on shift: a real browser on a real node. Each job starts at the first screen, and its clicks are counted.
final class Shift {
    static let clicksMax = 3

    let browser: Browser
    let url: String
    private var clicks = 0

    private init(_ browser: Browser, port: UInt16) {
        self.browser = browser
        url = "http://127.0.0.1:\(port)/"
    }

    /// Runs `body` with an empty plant whose second 0 is now.
    static func run(_ body: (Shift, Plant) async throws -> Void) async throws {
        let plant = try await Plant(isLive: true)
        try await run(at: plant.node) { try await body($0, plant) }
        await plant.receiver.close()
    }

    /// Runs `body` with a desktop browser in UTC and English. A script error on the page fails the test.
    static func run(at node: NodeProcess, _ body: (Shift) async throws -> Void) async throws {
        try await Browser.run { browser in
            try await browser.resize(1_440, 900, isDark: false)
            try await browser.command("Emulation.setTimezoneOverride", ["timezoneId": "UTC"])
            try await browser.command("Emulation.setLocaleOverride", ["locale": "en-GB"])
            try await browser.command("Page.setInterceptFileChooserDialog", ["enabled": true])
            try await body(Shift(browser, port: node.port))
            #expect(browser.complaints.filter { !$0.hasPrefix("Failed to load resource") } == [])
        }
    }

    /// Opens the first screen and expects `steps` to need at most `clicks` clicks and to end on an accessible page.
    func job(
        _ name: String, clicks most: Int = clicksMax, sourceLocation: SourceLocation = #_sourceLocation,
        _ steps: () async throws -> Void
    )
        async throws
    {
        try await browser.open("about:blank")
        try await browser.open(url)
        clicks = 0
        try await steps()
        #expect(clicks <= most, "\(name)", sourceLocation: sourceLocation)
        #expect(try await browser.audit() == [], "\(name)", sourceLocation: sourceLocation)
    }

    func click(_ selector: String, saying text: String = "") async throws {
        clicks += 1
        try await browser.click(selector, saying: text)
    }

    /// Picks from a drop-down list, which counts as one click.
    func choose(_ choice: String, in selector: String) async throws {
        clicks += 1
        try await browser.choose(choice, in: selector)
    }

    func drag(from start: (x: Double, y: Double), to end: (x: Double, y: Double)) async throws {
        clicks += 1
        try await browser.drag(from: start, to: end)
    }

    /// Waits until a visible element that matches `selector` contains `text`.
    func see(_ text: String, in selector: String = "body") async throws {
        try await browser.wait(until: Browser.element(selector, saying: text))
    }

    /// Waits for a text that `action` shows only for seconds. The page watches for it, so a slow test cannot miss it.
    func glimpse(_ text: String, in selector: String, after action: () async throws -> Void) async throws {
        _ = try await browser.value(
            of: """
                window.glimpsed = false;
                new MutationObserver((_, observer) => {
                    window.glimpsed = Boolean(\(Browser.element(selector, saying: text)));
                    if (glimpsed) observer.disconnect();
                }).observe(document.body, { subtree: true, childList: true, attributes: true })
                """)
        try await action()
        try await browser.wait(until: "window.glimpsed")
    }

    /// Waits until the visible elements that match `selector` have exactly these texts.
    func see(exactly texts: [String], in selector: String, sourceLocation: SourceLocation = #_sourceLocation)
        async throws
    {
        let deadline = Deadline(in: .seconds(60))
        var shown = try await browser.texts(of: selector)
        while shown != texts, !deadline.isPast {
            _ = try await browser.value(of: "new Promise(resolve => setTimeout(resolve, 50))")
            shown = try await browser.texts(of: selector)
        }
        #expect(shown == texts, sourceLocation: sourceLocation)
    }
}

extension Plant {
    /// Gives a device a name and a place, and calls its metric `t` "Temperature", in °C.
    func name(_ device: String, _ name: String, place: String) throws {
        try #require(try ask("PATCH", "/devices/\(device)", #"{"name":"\#(name)","place":"\#(place)"}"#) == 200)
        try #require(try ask("PATCH", "/devices/\(device)/metrics/t", #"{"name":"Temperature","unit":"°C"}"#) == 200)
    }

    /// Uploads a tank's metric `t` until second 0: about 4 °C, and 24 °C during `warm`. Waits for the alarm.
    func tank(_ device: String, days: Int = 3, warm: Range<Int>? = nil) throws {
        try upload(device, -days * Self.day..<0, every: 300) { (warm?.contains($0) == true ? 24 : 4) + 0.4 * noise() }
        if warm != nil { try onlyAlarm(of: device) { $0.priority == "medium" } }
    }
}
