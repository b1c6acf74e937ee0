import Ports
import Telemetry
import Testing

/// A machine reports one good state between two bad ones, so its alarm goes on.
@Suite struct StateReturnTests {
    @Test(arguments: ["dirty", "fault"]) func onlyAnotherStateRingsAfterSeen(next: String) {
        var site = SiteBench(
            AlarmLimit(
                id: "l", metric: Metric(unchecked: "t"), low: nil, high: nil, states: ["dirty", "fault"], patience: 0,
                priority: .high))
        #expect(site.hear(StateWord.code(of: "dirty")).count == 1)
        site.see()
        #expect(site.hear(StateWord.code(of: "running")).isEmpty)
        let told = site.hear(StateWord.code(of: next)).map { $0.has("phrase", #""fault""#) }
        #expect(told == (next == "fault" ? [true] : []))
        #expect(site.state == .open, "nobody has seen the return")
    }
}
