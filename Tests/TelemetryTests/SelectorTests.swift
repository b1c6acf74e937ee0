import Telemetry
import Testing

@Suite struct SelectorTests {
    @Test(arguments: [
        ("t", [true, true, true]), ("t[1]", [false, true, true]), ("t.state", [false, false, true]),
        ("t.state[1]", [false, false, true]), ("t.min", [false, false, false]), ("T", [false, false, false]),
    ])
    func aNameReachesAsFarAsItIsAllowed(metric: String, expected: [Bool]) {
        let selectors = [.itself, .family, .states].map { Selector(metrics: [GlobPattern("t")], reach: $0) }
        #expect(selectors.map { $0.covers(Metric(unchecked: metric)) } == expected)
    }

    @Test func anEmptyListSelectsNothing() {
        let subject = Selector.Subject(DeviceID(unchecked: "d"), in: Place("Barn"))
        let selectors = [Selector(), Selector(devices: []), Selector(places: []), Selector(metrics: [])]
        #expect(selectors.map { $0.covers(Metric(unchecked: "t"), of: subject) } == [true, false, false, false])
    }

    @Test(arguments: ["a*", #"a\*"#, #"a\\"#, "*\u{301}"])
    func aLiteralPatternSurvivesItsText(name: String) {
        let pattern = GlobPattern(literal: name)
        #expect(pattern.matches(name) && !pattern.matches(name + "x") && GlobPattern(escaped: pattern.text) == pattern)
    }

    @Test func theIndexFindsWhatTheSelectorsCover() {
        var random = SeededGenerator(seed: 1)
        func choices(_ texts: String...) -> [String]? {
            Bool.random(using: &random)
                ? nil : Array(texts.shuffled(using: &random).prefix(.random(in: 0...2, using: &random)))
        }
        let selectors = (0..<300).map { number in
            Selector(
                devices: choices("a", "ab", "a*", "*b", "a*bb", "*b*", "*", "é*")?.map { GlobPattern($0) },
                places: choices("", "X", "x / Y", "y", "e\u{301}")?.map(Place.init),
                metrics: choices("t", "t[1]", "t.state", "t*", "*e", "u")?.map { GlobPattern($0) },
                reach: [.itself, .family, .states][number % 3])
        }
        var index = SelectorIndex<Int>()
        for (number, selector) in selectors.enumerated() { index.add(number, for: selector) }
        for (device, aliases) in [("a", []), ("abb", []), ("b", ["ab", "éa"]), ("c", [])] {
            for place in [nil, "x", "x/y/z", "é"] {
                for metric in ["t", "t[1]", "t.state[1]", "v"].map(Metric.init(unchecked:)) {
                    var subject = Selector.Subject(DeviceID(unchecked: device), in: place.map(Place.init))
                    subject.aliases = aliases
                    var found: Set<Int> = []
                    index.forEach(covering: metric, of: subject) { found.insert($0) }
                    #expect(found.sorted() == selectors.indices.filter { selectors[$0].covers(metric, of: subject) })
                }
            }
        }
        for (number, selector) in selectors.enumerated() { index.remove(number, for: selector) }
        #expect(index == SelectorIndex())
    }

    @Test func aSearchTriesNoSelectorOfAnotherShop() {
        var index = SelectorIndex<Int>()
        for shop in 0..<1_000 {
            index.add(shop, for: Selector(places: [Place("North/Shop \(shop)")], metrics: [GlobPattern("air")]))
            index.add(shop, for: Selector(devices: [GlobPattern("s\(shop)-*")], metrics: [GlobPattern("a*")]))
            index.add(shop, for: Selector(devices: [GlobPattern("*.\(shop)")]))
            index.add(shop, for: Selector(devices: [GlobPattern("s\(shop)-a.\(shop)")]))
        }
        let subject = Selector.Subject(DeviceID(unchecked: "s17-a.17"), in: Place("North/Shop 17/Cellar"))
        var found: [Int] = []
        let triedCount = index.forEach(covering: Metric(unchecked: "air"), of: subject) { found.append($0) }
        #expect(triedCount == 4 && found == [17, 17, 17, 17])
    }
}
