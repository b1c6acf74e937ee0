import Foundation
import Harness
import Testing

/// A person at the page, whose clicks are counted.
final class Walk {
    let browser: Browser
    private(set) var clicks = 0

    init(_ browser: Browser) { self.browser = browser }

    func click(_ selector: String, saying text: String = "") async throws {
        clicks += 1
        try await browser.click(selector, saying: text)
    }

    func see(_ text: String, in selector: String = "body") async throws {
        try await browser.wait(acrossPagesUntil: Browser.element(selector, saying: text))
    }

    func copy(in part: String) async throws -> String {
        try await click("\(part) [data-act=copy]")
        return try await browser.texts(of: "\(part) .copied")[0]
    }

    func accept(_ link: String, as picture: String? = nil) async throws {
        try await browser.open(link)
        try await browser.type("a long password", into: "#password")
        if let picture { try await look(picture) }
        try await click("button", saying: "Sign in")
        try await see("live", in: "header")
    }

    /// What a camera reads from a QR code on the dark page.
    func scan(_ selector: String) async throws -> String {
        let (folder, program) = (try TemporaryFolder(), try #require(Programs.find("zbarimg"), "install zbar-tools"))
        try await browser.resize(1_440, 900, isDark: true)
        _ = try await browser.value(of: "document.querySelector(\(Browser.quoted(selector))).scrollIntoView()")
        try await browser.screenshot().write(to: URL(filePath: folder.file("screen.png")))
        let read = try ChildProcess.run(program, ["--quiet", "--nodbus", "--raw", folder.file("screen.png")])
        return read.output.trimmingCharacters(in: .newlines)
    }

    /// Checks the page at both sizes and in both themes, and ends on the desktop.
    func look(_ name: String, at selector: String = "body") async throws {
        try await browser.wait(acrossPagesUntil: "document.querySelector('#notices .note') === null")
        for (width, height, isDark) in [
            (390, 844, true), (390, 844, false), (1_440, 900, true), (1_440, 900, false),
        ] {
            try await browser.resize(width, height, isDark: isDark)
            _ = try await browser.value(of: Browser.element(selector) + ".scrollIntoView()")
            #expect(try await browser.audit() == [], "\(name) at \(width)")
            Attachment.record(
                [UInt8](try await browser.screenshot()), named: "\(name)-\(width)-\(isDark ? "dark" : "light").png")
        }
    }
}
