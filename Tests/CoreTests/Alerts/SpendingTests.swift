import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Joint reminders, quotas, receipts and removed receivers. The bench's clock starts at 15:00 UTC.
struct SpendingTests {
    private static let phone = AlertTarget(id: "p", label: "", name: "phone", isRead: true)
    private static let call = AlertTarget(id: "c", label: "", name: "boss", form: "call", isRead: true)
    private static let taken = PostAnswer.answered(status: 200, retryAfter: nil)

    private struct World {
        var bench: AlertBench
        var seen: [Alarm] = []
        /// Answers a request by its words.
        var service: (String) -> PostAnswer = { _ in taken }

        init(_ target: AlertTarget = phone) {
            bench = AlertBench.sender { settings in
                (settings.targets, settings.rules) = ([target], [AlertRule("repeat 30m")].compactMap(\.self))
                (settings.limits.goneAfter, settings.limits.recordMax) = (30 * 86_400_000_000, 4)
            }
        }

        @discardableResult
        mutating func hear(_ device: String, _ priority: AlarmPriority = .high, end: Double? = nil) -> AnomalyEpisode {
            let episode = DeliveryTests.broken(0, end, device: device, priority)
            bench.give(.heard([episode]))
            return episode
        }

        /// - Returns: Each request that was not withheld, as its devices and its occasion.
        mutating func run(_ seconds: Int) -> [String] {
            var told: [String] = []
            for _ in 0..<seconds / 10 {
                bench.answerLook { [seen] in $0.handled = seen }
                bench.wait(10)
                bench.give(.examined(FlockHealth([NodeReport(node: "n0", time: bench.time)])))
                bench.recordAll()
                while !bench.posts.isEmpty {
                    let post = bench.posts.removeFirst()
                    let words = Self.words(post)
                    if case .withheld = service(words) {} else { told.append(words) }
                    bench.give(.posted(post.key, service(words)))
                }
            }
            return told
        }

        private static func words(_ post: AlertDelivery) -> String {
            let body = BodyText(post.body)
            if body.has("receipt", #""r""#) { return body.has("is_last", "true") ? "last" : "ask" }
            let devices = ([post] + post.others).map { $0.key.alert.text.prefix { $0 != "/" } }
            let occasion = ["first", "graver", "returned", "reminder"].first { body.has("occasion", "\"\($0)\"") }
            return devices.sorted().joined(separator: "+") + " " + (occasion ?? "end")
        }
    }

    @Test(arguments: [true, false]) func onlyAPersonGetsOneReminderForAllUnseenAlarms(isRead: Bool) {
        var world = World(AlertTarget(id: "p", label: "", isRead: isRead))
        for device in ["c", "a", "d", "b"] {
            let episode = world.hear(device)
            #expect(world.run(300) == ["\(device) first"])
            if device == "d" { world.seen = DeliveryTests.acknowledged(episode, world.bench) }
        }
        let round = isRead ? ["a+b+c reminder"] : ["c reminder", "a reminder", "b reminder"]
        #expect(world.run(3_600) == round + round)
    }

    @Test func aJointReminderIsRetriedWholeAlsoByTheNextSender() {
        var world = World()
        for device in ["a", "b", "c"] { world.hear(device) }
        _ = world.run(1_700)
        world.service = { _ in .unanswered(reason: "down") }
        #expect(Set(world.run(300)) == ["a+b+c reminder"])
        world.bench.wait(60)
        var left = world.bench.posts.flatMap { [$0] + $0.others }
        for index in left.indices { left[index].others = [] }
        var next = World()
        next.bench.wait(60)
        next.bench.answerLook { $0.deliveries = left }
        #expect(next.run(300) == ["a+b+c reminder"])
    }

    @Test func whatAQuotaWithholdsIsToldOnceAndBlocksNoHighAlarm() {
        var world = World()
        let first = world.hear("a")
        _ = world.run(60)
        world.service = {
            ["system first", "b graver", "c first"].contains($0) ? Self.taken : .withheld(reason: "few")
        }
        world.hear("b", .medium)
        #expect(world.run(2_400) == ["system first"])
        for device in ["b", "c"] { world.hear(device) }
        #expect(world.run(20).sorted() == ["b graver", "c first"])
        #expect(!world.bench.core.reachesNobody(now: world.bench.now))
        world.seen = DeliveryTests.acknowledged(first, world.bench)
        #expect(world.run(2_400) == [])
        world.service = { _ in Self.taken }
        #expect(world.run(600) == ["b+c+system reminder", "system end"])
    }

    @Test func anAlarmThatKeepsReturningDoesNotUseUpTheReserve() {
        var (world, told) = (World(), [String]())
        world.service = { $0.hasSuffix("end") ? .withheld(reason: "few") : Self.taken }
        for start in stride(from: 0.0, to: 1_680, by: 120) {
            world.bench.give(.heard([DeliveryTests.broken(start, start + 1)]))
            told += world.run(120)
        }
        #expect(told.count { $0 == "d returned" } == 3)
    }

    @Test func aBlockedSMSIsAFailureAndIsSeldomPaidForAgain() {
        var world = World()
        world.service = { $0 == "ask" ? .undelivered(reason: "blocked") : .queued(receipt: "r") }
        world.hear("a")
        #expect(world.run(3_600).count { $0 == "a first" } == 6)
        #expect(world.bench.core.reachesNobody(now: world.bench.now))
        world.service = { $0 == "ask" ? Self.taken : .queued(receipt: "r") }
        #expect(world.run(600) == ["a first", "ask"] && world.bench.core.pendingCount == 0)
    }

    @Test(arguments: [true, false]) func theNextSenderAsksAboutAnSMSBeforeItPaysAgain(hasArrived: Bool) throws {
        var (world, next) = (World(), World())
        world.hear("a")
        world.bench.answerLook { _ in }
        world.bench.wait(10)
        world.bench.answerLook { _ in }
        world.bench.recordAll()
        world.bench.give(.posted(try #require(world.bench.posts.first).key, .queued(receipt: "r")))
        let stored = world.bench.records.flatMap { $0.1.deliveries }
        next.service = { $0 == "ask" && !hasArrived ? .undelivered(reason: "blocked") : Self.taken }
        next.bench.wait(60)
        next.bench.answerLook { $0.deliveries = stored }
        #expect(next.run(300).filter { !$0.hasPrefix("system") } == (hasArrived ? ["ask"] : ["ask", "a first"]))
    }

    @Test func aCarrierThatNeverConfirmsGetsEachSMSOnceAndDelaysNone() {
        var world = World()
        world.service = { $0 == "last" ? Self.taken : .queued(receipt: "r") }
        world.hear("a", .medium)
        #expect(world.run(30) == ["a first", "ask", "ask"])
        for device in ["a", "b"] { world.hear(device) }
        #expect(world.run(20).filter { $0 != "ask" }.sorted() == ["a graver", "b first"])
        #expect(world.run(2_400).filter { $0 != "ask" } == ["last", "last", "a+b reminder", "last"])
    }

    @Test(arguments: [true, false]) func anUnansweredCallIsRepeatedUntilItsAlarmIsSeenOrOver(isSeen: Bool) {
        var world = World(Self.call)
        world.service = {
            $0 == "ask" ? .undelivered(reason: "busy") : $0.hasSuffix("end") ? Self.taken : .queued(receipt: "r")
        }
        let episode = world.hear("a")
        #expect(world.run(600).filter { $0 != "ask" } == ["a first", "a reminder", "a reminder", "a reminder"])
        #expect(world.bench.core.reachesNobody(now: world.bench.now))
        if isSeen { world.seen = DeliveryTests.acknowledged(episode, world.bench) } else { world.hear("a", end: 600) }
        #expect(world.run(7_200).allSatisfy { $0.hasSuffix("end") })
        #expect(world.bench.core.pendingCount == 0 && !world.bench.core.reachesNobody(now: world.bench.now))
    }

    @Test func aCallThatRingsIsNotSentYetAndKeepsTheLine() {
        var world = World(Self.call)
        world.service = { _ in .queued(receipt: "r") }
        world.hear("a", .medium)
        _ = world.run(10)
        for device in ["a", "b"] { world.hear(device) }
        #expect(Set(world.run(60)) == ["ask"] && world.bench.core.pendingCount == 3)
        world.service = { $0 == "ask" ? Self.taken : .queued(receipt: "r") }
        #expect(world.run(90).filter { $0 != "ask" }.sorted() == ["a graver", "b first"])
    }

    @Test func theEndOfAnAlarmDoesNotMakeAMissedCallLookSent() {
        var world = World(Self.call)
        let alert = Alert(world.hear("a", end: 30), fate: .told)
        var start = world.bench.start(of: alert, to: "c")
        (start.state, start.tried) = (.givenUp, world.bench.time)
        var end = AlertDelivery(
            key: .init(alert: alert.id, event: .end, target: "c"), body: [], created: start.created, next: start.next)
        end.state = .delivered
        let plan = DeliveryPlan(
            Alarm(alert), conversations: ["c": Conversation([start, end])], settings: world.bench.core.settings,
            names: NameCatalogue(), at: world.bench.time)
        #expect(plan.statuses.map(\.state) == [.held])
    }

    @Test(arguments: [phone, AlertTarget(id: "m", label: "", forgets: true)])
    func aRemovedReceiverGetsOnlyTheTrueEndsOfWhatItHeard(target: AlertTarget) {
        var world = World(target)
        world.hear("a")
        _ = world.run(30)
        world.service = { _ in .unanswered(reason: "down") }
        world.hear("b")
        _ = world.run(30)
        var audience = Audience()
        audience.removed = [target]
        world.bench.give(.receivers(audience))
        world.service = { _ in Self.taken }
        world.hear("c")
        #expect(world.run(2_000) == [])
        for device in ["a", "b", "c"] { world.hear(device, end: 2_060) }
        #expect(world.run(900) == ["a end"] && world.bench.core.pendingCount == 0)
    }

    @Test func aRemovedReceiverGetsTheEndOfAReturnThatHasLastedForHours() {
        var world = World()
        func hear(_ start: Double, _ end: Double? = nil) {
            world.bench.give(.heard([DeliveryTests.broken(start, end, device: "a", .high)]))
        }
        for start in [0.0, 300] {
            hear(start)
            _ = world.run(30)
            hear(start, start + 30)
            #expect(world.run(270) == ["a end"])
        }
        hear(600)
        #expect(world.run(30) == ["a returned"])
        var audience = Audience()
        audience.removed = [Self.phone]
        world.bench.give(.receivers(audience))
        _ = world.run(4_000)
        hear(600, 4_630)
        #expect(world.run(900) == ["a end"])
    }

    @Test func anEndThatARemovedReceiverDoesNotGetIsShown() {
        var world = World()
        world.hear("a")
        _ = world.run(30)
        var audience = Audience(targets: [AlertTarget(id: "o", label: "", name: "office")])
        audience.removed = [Self.phone]
        world.service = { $0 == "a end" ? .answered(status: 401, retryAfter: nil) : Self.taken }
        let alert = Alert(world.hear("a", end: 30), fate: .told)
        world.bench.give(.receivers(audience))
        #expect(world.run(1_200).filter { $0 != "a end" } == ["system first"])
        let told = ["gone": Conversation([world.bench.start(of: alert, to: "gone")])]
        let plan = DeliveryPlan(
            Alarm(alert), conversations: told, settings: world.bench.core.settings, names: NameCatalogue(),
            at: world.bench.time)
        #expect(plan.statuses.map(\.state) == [.held, .failing])
    }
}
