import Ports
import Telemetry
import Testing

@testable import Node

struct LinkTokenTests {
    @Test(arguments: [false, true]) func aTokenSaysWhatItsMessageTold(isOld: Bool) throws {
        let time = Instant(microseconds: 1_795_359_845_999_999)
        var message = AlertDelivery(
            key: .init(alert: "d/t/1", event: .start, target: "abcdef"), body: [], created: time, next: time)
        message.devices = 7
        let text = LinkToken(message, .high, hasOlderNodes: isOld).text(signedWith: "key")
        #expect(text.count { $0 == "." } == (isOld ? 1 : 3))
        #expect(isOld || LinkToken(text.replacing(".7.", with: ".8."), signedWith: "key") == nil)
        let link = try #require(LinkToken(text, signedWith: "key")).link(of: "phone", hasOlderNodes: false)
        let told = SeenLink.Told(at: isOld ? .distantPast : time, devices: isOld ? 0 : 7)
        #expect(link == SeenLink(alarm: "d/t/1", priority: .high, receiver: "phone", told: told))
    }
}
