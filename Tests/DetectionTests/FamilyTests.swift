import Detection
import Telemetry
import Testing

struct FamilyTests {
    @Test(arguments: [
        ("cpu[3]", "cpu"), ("°C[a[1]]", "°C"), ("a[\u{301}]", "a"), ("cpu", nil), ("[3]", nil), ("a[3]b", nil),
        ("a]", nil),
    ])
    func aFamilyIsTheNameBeforeTheBrackets(name: String, family: String?) {
        #expect(Metric(unchecked: name).family?.text == family)
    }

    @Test func instancesShareOneModelUnlessTheyHaveTheirOwn() throws {
        var models = ModelRegistry()
        let disks = (0..<2 * ModelRegistry.metricsCountMax).map { Metric(unchecked: "disk[\($0)]") }
        for disk in disks {
            _ = models.observe(1, at: .epoch, series: Series(device: DeviceID(unchecked: "d"), metric: disk))
        }
        let (family, trainer) = try #require(models.metricsToTrain.first)
        #expect(family.text == "disk" && models.metricsCount == 1)
        for name in [disks[0], family] {
            models.activate(.detector(trainer.train(name: name.text, version: 1, seed: 1)), for: name)
        }
        #expect(models.model(for: disks[0])?.id.name == "disk[0]")
        #expect(disks.dropFirst().allSatisfy { models.model(for: $0)?.id.name == "disk" })
    }

    @Test func aKnownFamilysNameIsNotCopied() throws {
        var models = ModelRegistry()
        let family = String(repeating: "usage", count: 8)
        let series = Series(device: DeviceID(unchecked: "pi"), metric: Metric(unchecked: family + "[a]"))
        _ = models.observe(1, at: .epoch, series: series)
        let names = ["[a]", "[b]"].map { models.modelName(of: Metric(unchecked: family + $0)).text }
        let addresses = names.map { $0.utf8.withContiguousStorageIfAvailable { Int(bitPattern: $0.baseAddress) } }
        #expect(addresses[0] != nil && addresses[0] == addresses[1] && names == [family, family])
    }
}
