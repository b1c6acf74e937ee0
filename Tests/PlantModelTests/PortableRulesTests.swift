import Plant
import Testing

@Suite struct PortableRulesTests {
    @Test func aRuleNamesWhatItAdmitsThroughReplacements() throws {
        let tank = Tank()
        try tank.replace("a", "b", as: "temp")
        tank.report("b", ["temp"])
        try tank.replace("b", "c,1")
        tank.report("c,1", ["temp"])
        let rules = PortableRules(tank.plant)
        #expect(rules.text(of: "night: only device a*") == "night: only device a*|b|c*1")
        #expect(rules.text(of: "only type t") == "only type t|temp")
        for same in ["only type t*", "only device x", "only device b|c*", "only high"] {
            #expect(rules.text(of: same) == same)
        }
    }
}
