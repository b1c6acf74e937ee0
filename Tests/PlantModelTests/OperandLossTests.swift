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

    @Test mutating func aNewSensorKeepsTheWatchBeforeItsFirstResult() throws {
        let formula = try #require(shop.plant.names.formulas[ProtectedShop.chest]?[ProtectedShop.air])
        shop.write {
            $0.set(AlarmLimit(id: "cold", metric: ProtectedShop.air, devices: GlobPattern("chest"), low: nil, high: 8))
        }
        shop.wait()
        shop.report("new", "other")
        let losses = try shop.request {
            try Replacement(ProtectedShop.chest, by: DeviceID(unchecked: "new")).enter(in: &$0, seeing: [])
            $0.name(.formula(ProtectedShop.air), formula.text, of: "new")
        }
        #expect(losses == [])
    }

    @Test func deletingItsDeviceIsALoss() {
        var gone = Inventory()
        gone.add(probe.device, [probe.metric], lastHeard: .epoch)
        let losses = Protection(shop.plant, hearing: shop.hearing(shop.plant)).losses(without: gone)
        #expect(losses.map(\.origin) == [Series(device: ProtectedShop.chest, metric: ProtectedShop.air)])
    }
}
