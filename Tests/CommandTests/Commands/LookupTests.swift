import Foundation
import Ports
import Telemetry
import Testing

@testable import starling

@Suite struct LookupTests {
    private let devices: [DeviceLookup.Named] = [
        .init(device_id: "t3", name: "Milk tank 3", place: "Hall 1"), .init(device_id: "pump"),
        .init(device_id: "p1", name: "pump"), .init(device_id: "s1", name: "Silo", place: "Yard"),
        .init(device_id: "s2", name: "Silo", place: "Barn"), .init(device_id: "s3", name: "SILO"),
        .init(device_id: "k", name: "K\u{FC}hlraum"),
    ]

    @Test(arguments: [
        ("Milk tank 3", "t3"), (" milk  TANK 3", "t3"), ("t3", "t3"), ("pump", "pump"), ("Pump", "p1"), ("SILO", "s3"),
        ("Ku\u{308}hlraum", "k"),
    ])
    func anIdWinsOverAName(text: String, id: String) throws {
        #expect(try DeviceLookup.match(text, among: devices) == .device(id))
    }

    @Test func aSharedNameListsItsDevices() {
        let error = #expect(throws: Failure.self) { try DeviceLookup.match("Silo", among: devices) }
        #expect(error?.description.contains("s1 (Silo, Yard), s2 (Silo, Barn). Give the id") == true)
    }

    @Test func aPartOfANameIsOnlyASuggestion() throws {
        #expect(try DeviceLookup.match("tank", among: devices) == .unknown(similar: ["t3 (Milk tank 3, Hall 1)"]))
        #expect(try DeviceLookup.match("oven", among: devices) == .unknown(similar: []))
    }

    @Test(arguments: ["t3/temperature/1795359845000000", "a:b ü/x%2Fy/silence/1", "system/member[n1]/trouble/7"])
    func aNumberFindsItsAlarm(id: String) throws {
        let address = AlertID(id).address
        let number = AlarmNumber(ofAlarm: address)
        #expect(number == AlarmNumber(ofAlarm: id))
        #expect(try AlarmNumber("#\(number.text.uppercased()),")?.id(among: ["other:t:1", address]) == address)
        #expect(try number.id(among: ["other:t:1"]) == nil)
        #expect(throws: Failure.self) { try number.id(among: [address, id]) }
    }

    @Test(arguments: ["", "5c1e09a", "5c1e09abc", "5c1e09ag", "a:t:1234"])
    func otherTextsAreNoNumbers(text: String) { #expect(AlarmNumber(text) == nil) }
}
