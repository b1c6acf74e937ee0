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
        #expect(shop.request { [probe] in $0.name(.role(probe.metric), "dropped", of: "probe") } == ["idle_limit cold"])
        #expect(shop.request { [probe] in $0.name(.role(probe.metric), "watched", of: "probe") } == [])
    }

    @Test func deletingItsDeviceIsALoss() {
        var gone = Inventory()
        gone.add(probe.device, [probe.metric], lastHeard: .epoch)
        let losses = Protection(shop.plant, hearing: shop.hearing(shop.plant)).losses(without: gone)
        #expect(losses.map(\.origin) == [Series(device: ProtectedShop.chest, metric: ProtectedShop.air)])
    }
}
