import Foundation
import Testing

@testable import starling

@Suite struct MosquittoSettingsTests {
    private static let released = """
        # Written by 'starling setup'.
        listener 1883 127.0.0.1
        allow_anonymous false
        password_file /p
        # The broker keeps the messages while no node reads them.
        persistence true
        autosave_on_changes true
        autosave_interval 100
        max_queued_messages 100000
        queue_qos0_messages true

        """
    private let fresh = MosquittoSettings(passwordFile: "/p", isNetworked: false)

    @Test func anUpgradeGivesTheSettingsOfANewBroker() {
        #expect(fresh.text.contains("\nupgrade_outgoing_qos true\n") && fresh.text.contains("_on_changes false\n"))
        let old = Self.released
        for text in [
            old, fresh.text, String(old.dropLast()), old.replacing("interval 100", with: "interval \t50"),
            old + "upgrade_outgoing_qos true",
        ] {
            #expect(MosquittoSettings(text: text).upgraded == fresh)
        }
    }

    @Test func anAdministratorsChoicesStay() {
        let own = Self.released.replacing("changes true", with: "changes false") + "\n# Ours\nacl_file /acl\n"
        #expect(MosquittoSettings(text: own).upgraded.text == own + "upgrade_outgoing_qos true\n")
        let later = fresh.text.replacing("changes false", with: "changes true")
        #expect(MosquittoSettings(text: later).upgraded.text == later)
    }

    @Test func onlyTheGuardedListenerOfSetupIsOpened() {
        #expect(fresh.isLocal && fresh.opened?.isLocal == false)
        #expect(fresh.opened == MosquittoSettings(passwordFile: "/p", isNetworked: true))
        #expect(!MosquittoSettings(text: fresh.text + "listener 8883").isLocal)
        for (old, new) in [("1883 127.0.0.1", "1884 localhost"), ("anonymous false", "anonymous true")] {
            let changed = MosquittoSettings(text: fresh.text.replacing(old, with: new))
            #expect(changed.isLocal && changed.opened == nil)
        }
    }

    @Test func theManualAdvisesTheSameSettings() throws {
        let page = URL(filePath: #filePath).appending(path: "../../../../docs/send/mqtt.md").standardized
        let advice = MosquittoSettings.queueing.map { "    \($0)\n" }.joined()
        #expect(try String(contentsOf: page, encoding: .utf8).contains(advice))
    }
}
