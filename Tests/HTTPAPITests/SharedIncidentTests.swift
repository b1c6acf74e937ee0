import Ports
import Telemetry
import Testing

@testable import APIKit
@testable import HTTPAPI

/// An incident of two shops, as one shop's manager meets it.
@Suite struct SharedIncidentTests {
    private let node = FakeNode()
    private let id: AlertID

    init() {
        let devices = ["north", "south"].map { DeviceID(unchecked: $0) }
        var incident = FakeRows.alarm(Alert.fleetDevice.text, 1, priority: .high, kind: .fleet)
        incident.alert.devices = devices.count
        incident.alert = incident.alert.part(naming: devices)
        for device in devices { incident.alert.members[device] = IncidentMember(start: FakeNode.start, end: nil) }
        incident.members = devices
        id = incident.id
        node.change {
            $0.alarms = [incident]
            $0.names = NameCatalogue().applying(devices.map { NameEntry($0, .place, "Shops/\($0.text)") })
        }
    }

    @Test func aManagerReadsNoDeviceOfTheOtherShop() async throws {
        let listed = try await PlaceView(node, places: [Place("Shops/north")]).alarms(AlarmQuery(limit: 9), in: [.open])
        let alarm = try #require(listed.first)
        #expect(alarm.members?.map(\.text) == ["north"])
        #expect(alarm.alert.episode.reason.contains("north") && !alarm.alert.episode.reason.contains("south"))
    }

    @Test(arguments: ["Shops/north", "Shops"]) func onlySomebodyOfBothShopsSilencesIt(place: String) async throws {
        _ = try await PlaceView(node, places: [Place(place)]).act(.acknowledge, on: id, by: "anna", note: "", rev: nil)
        #expect(node.now.alarms.map { $0.acknowledgement != nil } == [place == "Shops"])
    }
}
