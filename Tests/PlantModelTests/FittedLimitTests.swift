import Plant
import Ports
import Telemetry
import Testing

@Suite struct FittedLimitTests {
    /// -40 is the same in °C and °F, so the bounds cannot tell that the limit is converted.
    @Test func aLimitKnowsItsConversionWhateverItsBounds() throws {
        let (tank, metric) = (Tank(), Metric(unchecked: "t"))
        tank.limit("all", "*", high: -40)
        func replace(_ old: String, by new: String, in unit: String) throws -> FittedLimit {
            tank.name(new, [.unit(metric): unit])
            try tank.replace(old, new)
            tank.report(new)
            let all = tank.plant.limitIndex.fitted(to: Series(device: DeviceID(unchecked: new), metric: metric))
            return try #require(all.first { $0.written.id == "all" })
        }
        let conversion = try #require(try replace("a", by: "b", in: "°F").conversion)
        #expect(conversion.writtenUnit == "°C" && conversion.scale == 1.8 && conversion.offset == 32)
        #expect(tank.plant.conversionWarnings["all"]?.contains("taken as °C") == true)
        #expect(try replace("b", by: "c", in: "°C").conversion?.scale == nil)
        #expect(tank.plant.conversionWarnings.isEmpty)
    }
}
