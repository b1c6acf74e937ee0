import Plant
import Ports
import Telemetry
import Testing

@Suite struct LimitScopeTests {
    @Test func noSeriesOutsideTheScopeHasOtherLimits() {
        var (shop, random) = (ProtectedShop(), SeededGenerator(seed: 1))
        func pick<Value>(_ all: [Value]) -> Value { all[Int(random.next() % UInt64(all.count))] }
        let (ids, paths) = ((0..<9).map { DeviceID(unchecked: "d\($0)") }, ["A", "a/B", "A / b/C", "AB", "D/B", ""])
        for _ in 0..<200 {
            let draft = shop.write { draft in
                let (id, device) = (pick(["x", "y", "z"]), pick(ids))
                switch pick(Array(0..<10)) {
                case 0: _ = try? Replacement(device, by: pick(ids)).enter(in: &draft, seeing: [])
                case 1: draft.remove(FactKey(AlarmLimit.kind, id))
                case 2, 3: draft.limit(id, place: pick(paths))
                case 4, 5:
                    let named = GlobPattern(literal: device.text)
                    draft.set(AlarmLimit(id: id, metric: ProtectedShop.air, devices: named, low: nil, high: 8))
                default: draft.name(.place, pick(paths), of: device.text)
                }
            }
            let (old, new) = (draft.before, draft.plant)
            let changed = new.devices(withOtherLimitsThanIn: old)
            for device in ids where changed?.contains(device) == false {
                let series = Series(device: device, metric: ProtectedShop.air)
                #expect(old.limitIndex.limits(of: series) == new.limitIndex.limits(of: series))
            }
            for path in paths.dropLast() {
                let within = new.names.places.filter { Place(path).contains($0.value) }.map(\.key)
                #expect(new.devices(under: [EditedPlant.limit("l", in: path)]) == Set(within))
            }
        }
    }

    @Test(arguments: [0, 3, 64, 65, 300])
    func mapsCompareByContentHoweverTheyAreSplit(count: Int) {
        let first = SplitMap(Dictionary(uniqueKeysWithValues: (0..<count).map { ($0, $0) }))
        var second = first
        for key in count..<400 { second[key] = 0 }
        #expect(first.keys(differingFrom: second).sorted() == Array(count..<400))
        for key in count..<400 { second[key] = nil }
        #expect(Set([first, second]).count == 1)
        second[1] = -1
        #expect(second != first && second.keys(differingFrom: first) == [1])
    }
}
