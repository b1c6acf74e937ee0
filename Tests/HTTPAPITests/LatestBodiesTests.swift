import HTTPAPI
import HTTPServer
import NIOCore
import Ports
import Telemetry
import Testing

@testable import APIKit

@Suite struct LatestBodiesTests {
    /// Devices change, come and go, also at both ends, and one gets a name.
    @Test func aBodyFromThePreviousOneIsThatOfAFreshWriter() {
        var random = SeededGenerator(seed: 1)
        let count = LatestBodies.devicesMin + 100
        var values = [Double?](repeating: 1, count: count)
        var names = NameCatalogue()
        let bodies = LatestBodies()
        for round in 0..<30 {
            for _ in 0..<round % 5 {
                let index =
                    [0, 1, count - 1, Int.random(in: 0..<count, using: &random)].randomElement(using: &random) ?? 0
                values[index] = Bool.random(using: &random) ? nil : Double(round)
            }
            if round == 20 {
                let name = NameEntry(DeviceID(unchecked: "d10500"), .name, "Tank")
                names = names.applying([name])
            }
            let devices = values.enumerated().compactMap { index, value in
                value.map { LatestDevice("d\(10_000 + index)", [LatestMetric("t", $0)]) }
            }
            var fresh = JSONWriter()
            fresh.array(devices) { $0.write($1, names: names[$1.device]) }
            let isSame = bodies.body(of: devices, names: names) == fresh.buffer
            #expect(isSame, "round \(round)")
        }
    }

    @Test func aChangedRangeIsWrittenAnewAndAnEarlierBodyStaysAsItWas() {
        var devices = (0..<LatestBodies.devicesMin).map { LatestDevice("d\(10_000 + $0)", [LatestMetric("t", 1)]) }
        let bodies = LatestBodies()
        let written = (1...4).map { high in
            devices[500].metrics[0].expected = 0...Double(high * 111)
            return bodies.body(of: devices, names: NameCatalogue())
        }
        #expect(written.enumerated().allSatisfy { String(buffer: $1).contains(",\(($0 + 1) * 111)") })
    }
}
