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

    @Test(
        arguments: [([9, 30], 0, true), ([9, 30], 1, false), ([9], 0, false), ([29, 30], 0, false), ([], 0, false)]
            as [([Double], Int64, Bool)])
    func aLaterMessageWithAMuchWorseValueOutdatesALink(values: [Double], own: Int64, isOutdated: Bool) {
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 8, priority: .high)
        let episode = AnomalyEpisode(
            id: "d/t/1", kind: .anomaly, series: Series(device: DeviceID(unchecked: "d"), metric: limit.metric),
            start: .epoch, peak: .epoch, end: nil, score: 1, value: 30, finding: limit.finding(30), model: limit.model)
        var link = SeenLink(
            alarm: episode.id, priority: .high, receiver: "phone",
            told: .init(at: Instant(microseconds: own), devices: 1))
        link.messages = values.enumerated().map { index, value in
            var message = AlertDelivery(
                key: .init(alert: episode.id, event: .start, target: "t"), body: [],
                created: Instant(microseconds: Int64(index)), next: .epoch)
            message.value = value
            return message
        }
        #expect(link.isOutdated(by: Alert(episode, fate: .told)) == isOutdated)
    }
}
