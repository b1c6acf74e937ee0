import MQTTCore
import Simulation
import Telemetry
import Testing

private typealias Bench = SessionBench

struct SessionTests {
    private static let will = Publication("s/a", Array("off".utf8))

    private func benchWithWill() -> Bench {
        var (bench, login) = (Bench(), MQTTLogin(clientID: "c"))
        login.will = Self.will
        bench.session = MQTTSession(login: login, seed: 1)
        return bench
    }

    @Test func aLeavingReaderLeavesItsWillInForce() {
        var bench = benchWithWill()
        bench.connect()
        let will = "\u{5}\u{18}\0\0\0\u{14}\0\u{3}s/a\0\u{3}off".utf8
        #expect(bench.sent[0].bytes(.v5).suffix(will.count).elementsEqual(will))
        bench.wait(seconds: 1, isReader: false)
        #expect(bench.sent.last?.bytes(.v5) == [0xE0, 1, 4])
    }

    @Test func aBrokerThatRefusesTheWillIsStillRead() {
        var bench = benchWithWill()
        bench.open()
        bench.receive(Wire.connack(.v5, code: 0x87))
        bench.handle(.opened(link: bench.link))
        #expect(bench.sent.last == .connect(MQTTLogin(clientID: "c")))
        bench.receive(Wire.connack(.v5))
        #expect(bench.session.phase == .connected)
    }

    @Test func acknowledgementsWaitForTheLog() {
        var bench = Bench()
        bench.connect()
        for id: UInt16 in [9, 3, 5] { bench.receive("\(id)", id: id) }
        #expect(bench.acknowledged == [] && bench.payloads == ["9"])
        bench.handle(.ingested(.done))
        #expect(bench.acknowledged == [9] && bench.payloads == ["9", "3", "5"])
        bench.handle(.ingested(.done))
        #expect(bench.acknowledged == [9, 3, 5])
    }

    @Test func aFullLogStopsReadingButNotPinging() {
        var bench = Bench()
        bench.connect()
        bench.receive("1", id: 1)
        bench.handle(.ingested(.later(seconds: 5, reason: "full")))
        bench.receive("2", id: 2)
        let reads = bench.reads
        bench.wait(seconds: 300)
        #expect(bench.reads == reads && bench.acknowledged == [] && bench.session.phase == .connected)
        #expect(bench.sent.count { $0 == .pingreq } == 60)
        bench.handle(.ingested(.done))
        #expect(bench.reads == reads + 1 && bench.acknowledged == [1])
    }

    @Test(arguments: [(true, false, 1), (false, false, 2), (true, true, 2)])
    func aRedeliveryIsRecognisedOnlyWhileItCanBeOne(hasSession: Bool, isConfirmed: Bool, count: Int) {
        var bench = Bench()
        bench.connect()
        bench.receive("21.5", id: 1)
        bench.handle(.ingested(.done))
        bench.wait(seconds: 6)
        if isConfirmed { bench.receive(Wire.pingresp) }
        bench.cut()
        bench.connect(hasSession: hasSession)
        bench.receive("21.5", id: 1)
        bench.handle(.ingested(.done))
        #expect(bench.payloads.count == count && bench.acknowledged == [1])
    }

    @Test func copiesForOverlappingFiltersAreReadOnceButEqualValuesEachTime() {
        var bench = Bench()
        bench.connect()
        for (id, subscription) in [7, 8, 7, 8, 8, 7].enumerated() {
            bench.receive("1", id: UInt16(id + 1), for: [subscription])
            bench.handle(.ingested(.done))
        }
        #expect(bench.payloads.count == 3 && bench.acknowledged.count == 6)
    }

    @Test(arguments: [[], Wire.connack(.v3, code: 1), Wire.connack(.v5, code: 0x84)])
    func aBrokerWithoutVersion5IsAskedAgain(answer: [UInt8]) {
        var bench = Bench()
        bench.open()
        if answer.isEmpty { bench.cut() } else { bench.receive(answer) }
        bench.handle(.opened(link: bench.link))
        bench.receive(Wire.connack(.v3))
        #expect(bench.session.version == .v3 && bench.session.trouble == nil)
    }

    @Test func aBrokerThatHasSpokenVersion5IsAskedInItAgainButNotForEver() {
        var bench = Bench()
        bench.connect()
        bench.cut()
        for _ in 0..<4 {
            bench.open()
            #expect(bench.version == .v5)
            bench.cut()
        }
        bench.handle(.opened(link: bench.link))
        #expect(bench.version == .v3)
    }

    @Test func refusalsAreNamedAndTriedLessAndLessOften() {
        var bench = Bench()
        let waits = (0..<40).map { _ in
            defer { bench.receive(Wire.connack(.v5, code: 0x86)) }
            return bench.open()
        }
        #expect(bench.session.trouble?.contains("user name or password") == true)
        #expect(waits[1] <= 2 && waits.allSatisfy { $0 <= 61 } && waits.reduce(0, +) > 600)
    }

    @Test func threeShortConnectionsMeanARival() {
        var bench = Bench()
        let waits = (0..<5).map { _ in
            defer { bench.cut() }
            return bench.connect()
        }
        #expect(waits.map { $0 >= 30 } == [false, false, false, true, true])
        #expect(bench.session.trouble?.contains("another client uses the id c") == true)
    }

    @Test func aBrokerThatFallsSilentIsGivenUp() {
        var bench = Bench()
        bench.connect()
        bench.wait(seconds: 29)
        #expect(bench.session.phase == .connected)
        bench.wait(seconds: 1)
        #expect(bench.session.trouble?.contains("has not answered") == true)
    }

    @Test func aFilterThatClosesTheConnectionIsLeftOut() {
        var bench = Bench(["a", "secret", "b"])
        for _ in 0..<2 {
            bench.connect()
            bench.receive(Wire.suback(bench.requests[0].id, 1, .v5))
            bench.cut()
        }
        #expect(bench.connect() <= 2)
        #expect(bench.requests.map(\.filter) == ["a", "b"])
        #expect(bench.session.subscriptions.standing(of: "secret") != .pending)
    }

    @Test func publishingThatClosesTheConnectionIsSuspended() {
        var bench = Bench()
        let counts = (0..<3).map { _ in
            defer { bench.cut() }
            bench.connect()
            bench.handle(.publish([Publication("a", [1]), Publication("a", [2])]))
            return bench.sent.count { if case .publish = $0 { true } else { false } }
        }
        #expect(counts == [1, 1, 0] && bench.session.publishingRefusal != nil)
    }

    @Test func oldFiltersGoAfterTheNewOnesAreGranted() {
        var bench = Bench(["new"])
        bench.handle(.inherit(["old", "new"]))
        bench.connect()
        #expect(bench.sent.count == 2)
        bench.receive(Wire.suback(bench.requests[0].id, 1, .v5))
        #expect(bench.sent.dropFirst(2) == [.unsubscribe(id: 2, filter: "old")])
    }

    @Test func aFormerReaderFinishesItsMessagesAndTakesNoMore() {
        var bench = Bench()
        bench.connect()
        bench.receive("1", id: 1)
        bench.handle(.tick(isReader: false))
        bench.receive("2", id: 2)
        bench.handle(.ingested(.done))
        #expect(bench.sent.suffix(2) == [.puback(id: 1), .disconnect] && bench.payloads == ["1"])
        bench.cut()
        #expect(bench.session.isIdle && bench.session.phase == .standby)
    }
}
