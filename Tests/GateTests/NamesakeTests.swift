import Formats
import Telemetry
import Testing

@testable import Gate

struct NamesakeTests {
    private let pump = [DeviceID(unchecked: "pump")]

    @Test(
        arguments: [("/data", 0, nil), ("Tasmota", 0, "(/data; Tasmota)"), ("/data", 1, "two keys")]
            as [(String, UInt16, String?)])
    func onlyAnotherOriginOrKeyIsANamesake(origin: String, key: UInt16, words: String?) {
        var book = NamesakeBook()
        book.note(pump, from: "/data", key: 0)
        book.beginRound()
        book.note(pump + [DeviceID(unchecked: "fan")], from: origin, key: key)
        #expect(book.takeWarnings().map { $0.reason.contains(words ?? "") } == (words == nil ? [] : [true]))
    }

    @Test func twoNodesWarnForAsLongAsBothSendersLive() {
        var books = [NamesakeBook(), NamesakeBook()]
        let warnings = [0, 0, 1, 1, 0, 1, 1].map { node in
            books[node].note(pump, from: "way \(node)", key: 0)
            for claim in books[node].takeClaims() { books[1 - node].compare(claim) }
            return books[1 - node].takeWarnings().count
        }
        #expect(warnings == [0, 0, 1, 0, 1, 1, 0])
    }

    @Test func aFullBookKeepsItsDevicesAndTakesOthersInTheNextRound() {
        var book = NamesakeBook(devicesMax: 1)
        let fan = [DeviceID(unchecked: "fan")]
        for _ in 0..<2 { book.note(pump + fan, from: "/data", key: 0) }
        #expect(book.takeClaims().map(\.device) == pump)
        book.note(pump, from: "Tasmota", key: 0)
        #expect(book.takeWarnings().count == 1 && book.takeClaims().count == 1)
        book.beginRound()
        book.note(fan, from: "/data", key: 0)
        #expect(book.takeClaims().map(\.device) == fan)
    }

    @Test func theLevelsBeforeTheDeviceTellOriginsApart() {
        func origin(_ form: Sender.Form, _ topic: String) -> String {
            Sender(form, device: "d", type: "t").origin(of: .null, topic: topic.split(separator: "/"))
        }
        #expect(origin(.tasmota, "tele/d/SENSOR") == origin(.tasmota, "d/tele/STATE"))
        #expect(origin(.tasmota, "barn/tele/d/SENSOR") == "Tasmota below barn")
        #expect(origin(.plain, "east/t/d") == "MQTT below east")
        #expect(origin(.ttn, "v3/beds@ttn/devices/d/up") == "TTN application beds")
    }
}
