import Alerting
import Core
import Plant
import Ports
import Telemetry
import Testing

/// The people of the plant decide which devices share an incident, and so one *Seen*.
@Suite struct ManagerTests {
    @Test(arguments: [("Shops", [6]), ("Shops/0", [3, 3])])
    func aShopWithItsOwnManagerGetsAnIncidentThatNamesIt(place: String, sizes: [Int]) {
        let anna = Fact(FactKey(SetupKind.person.rawValue, "anna"), FactValue([("place", place)]), version: 1)
        var bench = AlertBench.sender({ $0.audience = $0.audience.following(PlantState([anna])) }, activeDevices: 10)
        bench.core.names = NameCatalogue().applying(
            (0..<6).map { NameEntry(DeviceID(unchecked: "d\($0)"), .place, "Shops/\($0 / 3)") })
        bench.give(.heard((0..<6).map { AlertBench.episode("d\($0)", 0) }))
        for _ in 0..<2 {
            bench.wait(5)
            bench.answerLook { $0.activeDevices = 10 }
            bench.recordAll()
        }
        let sent = bench.answerPosts()
        #expect(sent.map(\.devices) == sizes)
        let places = sizes.count == 1 ? [#"["Shops/0","Shops/1"]"#] : [#"["Shops/0"]"#, #"["Shops/1"]"#]
        for list in places { #expect(sent.contains { BodyText($0.body).has("places", list) }) }
    }
}
