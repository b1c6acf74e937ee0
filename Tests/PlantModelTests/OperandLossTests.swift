import Plant
import Ports
import Telemetry
import Testing

/// The freezer's `air` is derived from a probe on another device.
struct OperandLossTests {
    private var shop = ProtectedShop()
    private let probe = Series(device: DeviceID(unchecked: "probe"), metric: Metric(unchecked: "t"))

    init() throws {
        let formula = try #require(Formula(.sum, terms: [Formula.Term(probe.metric, of: probe.device)]))
        shop.report("probe", "t")
        shop.write { $0.name(.formula(ProtectedShop.air), formula.text) }
    }

    @Test mutating func droppingTheOperandIsALoss() {
        let field = NameField.role(probe.metric)
        let losses = ["dropped", "watched"].map { role in shop.request { $0.name(field, role, of: "probe") } }
        #expect(losses == [["idle_limit cold"], []])
    }

    @Test func deletingItsDeviceIsALoss() {
        var gone = Inventory()
        gone.add(probe.device, [probe.metric], lastHeard: .epoch)
        let losses = Protection(shop.plant, hearing: shop.hearing(shop.plant)).losses(without: gone)
        #expect(losses.map(\.origin) == [Series(device: ProtectedShop.chest, metric: ProtectedShop.air)])
    }
}
