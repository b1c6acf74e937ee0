import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests signing in to the dashboard of a node with API keys, in a real browser.
    @Suite(.timeLimit(.minutes(3)), .needs(.browser))
    struct SignInTests {
        private static let reader = "starling_of-somebody-who-reads-in-the-test"
        private static let sender = "starling_of-somebody-who-sends-in-the-test"
        private static let isSignInPage = "document.querySelector('form[action=\"/session\"]') !== null"
        private static let isDashboard = "document.querySelector('article[data-device]') !== null"

        private static func signIn(_ key: String, in browser: Browser) async throws {
            _ = try await browser.value(of: "document.querySelector('#key').value = '\(key)', 1")
            // Submit after a delay, so that the evaluation returns before the page navigates.
            _ = try await browser.value(of: "setTimeout(() => document.querySelector('button').click(), 50), 1")
        }

        @Test func theKeyIsAskedForOnceAndNeverSeenAgain() async throws {
            let folder = try TemporaryFolder()
            var place = try Nodes.place(in: folder)
            place.environment["STARLING_API_KEYS"] = "read:\(Self.reader),ingest:\(Self.sender)"
            let node = try NodeProcess.ready(at: place)
            let posted = try HTTPConnection(port: node.port).ask(
                "POST", "/data",
                headers: [("Content-Type", "application/json"), ("Authorization", "Bearer \(Self.sender)")],
                body: Array(#"{"device_id":"press-7","metrics":[{"type":"t","value":21.5}]}"#.utf8))
            #expect(posted.status == 202)
            let url = "http://127.0.0.1:\(node.port)/"
            try await Browser.run { browser in
                for isDark in [false, true] {
                    for (width, height) in [(1440, 900), (390, 844)] {
                        try await browser.resize(width, height, isDark: isDark)
                        try await browser.open(url)
                        try await browser.wait(until: Self.isSignInPage)
                        #expect(try await browser.audit() == [])
                        Attachment.record(
                            try await browser.screenshot(), named: "sign-in-\(width)-\(isDark ? "dark" : "light").png")
                    }
                }
                let link = url + "#/?q=press"
                try await browser.open("about:blank")
                try await browser.open(link)
                // Try a wrong key, a key without the read scope, and the right key.
                try await Self.signIn("wrong", in: browser)
                try await browser.wait(acrossPagesUntil: "document.body.innerText.includes('not recognized')")
                try await Self.signIn(Self.sender, in: browser)
                try await browser.wait(acrossPagesUntil: "document.body.innerText.includes('lacks the read scope')")
                try await Self.signIn(Self.reader, in: browser)
                try await browser.wait(acrossPagesUntil: Self.isDashboard)
                #expect(try await browser.value(of: "location.href") as? String == link)
                #expect(try await browser.value(of: "document.cookie") as? String == "", "no script sees the key")
                // The session survives a reload and ends on sign-out.
                try await browser.reload()
                try await browser.wait(acrossPagesUntil: Self.isDashboard)
                try await browser.wait(acrossPagesUntil: "!document.querySelector('#sign-out').hidden")
                #expect(try await browser.audit() == [])
                // A key that only reads is offered neither the pages for changes nor the upload.
                #expect(try await browser.texts(of: ".nav a") == ["Plant", "Limits", "History", "Explore"])
                try await browser.open(url + "#/names")
                try await browser.wait(until: Browser.element(".sheet"))
                #expect(try await browser.texts(of: ".sheet button") == ["Download the sheet"])
                _ = try await browser.value(
                    of: "setTimeout(() => document.querySelector('#sign-out').click(), 50), 1")
                try await browser.wait(acrossPagesUntil: Self.isSignInPage)
            }
            try Nodes.stop(node)
        }
    }
}
