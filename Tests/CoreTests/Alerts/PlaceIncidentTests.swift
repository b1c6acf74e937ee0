import Alerting
import Core
import Ports
import Telemetry
import Testing

/// A chain of shops with a sender, and the rows and messages that it has left.
private struct Chain {
    var bench: AlertBench
    var rows: [AlertID: Alarm] = [:]
    var sent: [AlertDelivery] = []
    var deaf = ""

    /// - Parameter places: The place of each of the devices `d0`, `d1` and so on.
    init(_ places: [String], rules: [String] = [], readers: [String] = [], active: Int = 10) {
        bench = AlertBench.sender(
            {
                $0.targets = ["a", "b", "office"].map { AlertTarget(id: $0, label: "", name: $0) }
                ($0.rules, $0.audience.readers) = (rules.compactMap { AlertRule($0) }, readers.map { [Place($0)] })
            }, activeDevices: active)
        bench.core.names = NameCatalogue().applying(
            places.enumerated().map { NameEntry(DeviceID(unchecked: "d\($0)"), .place, $1) })
    }

    /// The devices of each listed alarm.
    var listed: [String] {
        Alarm.listed(Array(rows.values), []).map(\.alert).map {
            ($0.members.isEmpty ? [$0.episode.series.device] : $0.members.keys.sorted()).map(\.text).joined()
        }.sorted()
    }

    func heard(by target: String) -> [String] { sent.filter { $0.key.target == target }.map { BodyText($0.body).text } }

    mutating func pass(_ seconds: Int, hearing episodes: [AnomalyEpisode] = []) {
        bench.give(.heard(episodes))
        for _ in 0..<seconds / 5 {
            bench.wait(5)
            bench.answerLook { [rows, active = bench.core.activeDevices] in
                ($0.handled, $0.activeDevices) = (rows.values.filter { $0.acknowledgement != nil }, active)
            }
            while !bench.records.isEmpty || !bench.posts.isEmpty {
                if let (number, change) = bench.records.popLast() {
                    for one in change.alerts {
                        let joined = rows[one.id]?.alert.joined(with: one) ?? one
                        rows[one.id, default: Alarm(one)].alert = joined
                    }
                    bench.give(.recorded(number, fresh: Set(change.deliveries.map(\.key))))
                }
                guard var post = bench.posts.popLast() else { continue }
                post.state = .delivered
                if post.key.target != deaf { sent.append(post) }
                bench.give(.posted(post.key, .answered(status: post.key.target == deaf ? 500 : 200, retryAfter: nil)))
            }
        }
    }

    mutating func acknowledgeAll() {
        for (id, row) in rows {
            if case .done(let seen) = row.after(AlarmAct(.acknowledge, by: "a", at: bench.time)) { rows[id] = seen }
        }
    }

    mutating func restart(hearing live: [AnomalyEpisode], stored: [AnomalyEpisode]) {
        bench.core = { [old = bench.core] in
            var core = AlertCore(settings: old.settings, seed: 2)
            core.names = old.names
            return core
        }()
        bench.give(.sending(true))
        bench.give(.heard(live))
        bench.answerLook { [rows, sent] in
            ($0.alerts, $0.told, $0.episodes) = (rows.values.map(\.alert), sent, stored)
            $0.handled = rows.values.filter { $0.acknowledgement != nil }
        }
        sent = []
    }
}

@Suite struct PlaceIncidentTests {
    private static let shops = ["X/North", "X/North", "X/North/Back", "X/South", "X/South", "X/South"]
    private static let managers = ["a: only place X/North", "b: only place X/South"]

    private static func thaws(_ numbers: some Sequence<Int>, at start: Int = 0, until end: Double? = nil)
        -> [AnomalyEpisode]
    {
        numbers.map {
            let plain = AlertBench.episode("d\($0)", Double(start), end)
            let limit = AlarmLimit(id: "l", metric: plain.series.metric, low: nil, high: 8, priority: .high)
            return AnomalyEpisode(
                id: plain.id, kind: .anomaly, series: plain.series, start: plain.start, peak: plain.peak,
                end: plain.end,
                score: limit.score(9), value: 9, finding: limit.finding(9), model: limit.model)
        }
    }

    @Test(
        arguments: [
            ([], [], ["d0d1d2d3d4d5"]), (managers, [], ["d0d1d2", "d3d4d5"]), ([], ["X/South"], ["d0d1d2", "d3d4d5"]),
            (["a: only place X/North"], ["X/North/Back"], ["d0d1", "d2", "d3d4d5"]),
            (["a: only device d0|d5"], [], ["d0d5", "d1d2d3d4"]),
        ] as [([String], [String], [String])])
    func theMembersHaveTheSameReceiversAndReaders(rules: [String], readers: [String], alarms: [String]) {
        var chain = Chain(Self.shops, rules: rules, readers: readers)
        chain.pass(10, hearing: Self.thaws(0..<6))
        #expect(chain.listed == alarms && chain.heard(by: "office").count == alarms.count)
    }

    @Test(arguments: [1, 5, 25]) func aShopThatWarmsSlowlyIsOneIncident(inAisle: Int) {
        var chain = Chain((0..<200).map { "R/Shop \($0 / 25)/Aisle \($0 / inAisle)" }, active: 10_000)
        for number in 0..<25 { chain.pass(15, hearing: Self.thaws([number], at: 15 * number)) }
        chain.pass(300)
        let heard = chain.heard(by: "office")
        #expect(heard.count == 6 || heard.count == 7)
        #expect(heard.last?.contains("25 devices") == true)
        chain.pass(10, hearing: Self.thaws([25], at: 675))
        #expect(chain.listed.contains("d25"))
    }

    @Test(arguments: [true, false]) func onlyAWarmMemberRingsTheShopThatItMovesTo(isRepaired: Bool) {
        var chain = Chain(Array(repeating: "X/North", count: 6), rules: Self.managers)
        chain.pass(10, hearing: Self.thaws(0..<6))
        chain.pass(70, hearing: isRepaired ? Self.thaws([0], until: 10) : [])
        chain.bench.core.names = chain.bench.core.names.applying([
            NameEntry(DeviceID(unchecked: "d0"), .place, "X/South")
        ])
        chain.pass(70)
        #expect(chain.heard(by: "a").count == 1)
        #expect(chain.heard(by: "b").count == (isRepaired ? 0 : 1))
    }

    @Test func theThawsInTheUploadOfAShopAreOneIncident() {
        var chain = Chain(Self.shops)
        chain.pass(100, hearing: (0..<6).flatMap { Self.thaws([$0], at: 60 * $0 - 9_000, until: -8_500) })
        #expect(chain.listed == ["d0d1d2d3d4d5"] && chain.heard(by: "office").count == 2)
    }

    @Test func faultsThatAreOverMakeNoIncidentOfASite() {
        var chain = Chain(Self.shops)
        for number in 0..<6 {
            chain.pass(20, hearing: Self.thaws([number], at: 20 * number, until: 20 * Double(number) + 1))
        }
        #expect(chain.listed.count == 6)
    }

    @Test(arguments: [0, 15]) func aSeenIncidentOfASiteTakesNoMoreDevices(start: Int) {
        var chain = Chain(Self.shops)
        chain.pass(10, hearing: Self.thaws(0..<5))
        chain.acknowledgeAll()
        chain.pass(5)
        chain.pass(40, hearing: Self.thaws([5], at: start))
        #expect(chain.listed == ["d0d1d2d3d4", "d5"] && chain.heard(by: "a").count == 2)
    }

    @Test func aSeenOutageTakesNoDeviceThatFailedLater() {
        var chain = Chain(Self.shops)
        chain.pass(10, hearing: (0..<5).map { AlertBench.episode("d\($0)", 0, kind: .silence) })
        chain.acknowledgeAll()
        chain.pass(30)
        chain.pass(40, hearing: [AlertBench.episode("d5", 35, kind: .silence)])
        #expect(chain.listed == ["d0d1d2d3d4", "d5"] && chain.heard(by: "a").count == 2)
    }

    @Test func eachPartOfALargeOutageIsUrgent() {
        var chain = Chain(Self.shops, rules: Self.managers, readers: ["X/North/Back"], active: 15)
        chain.pass(10, hearing: (0..<6).map { AlertBench.episode("d\($0)", 0, kind: .silence) })
        #expect(
            chain.listed == ["d0d1", "d2", "d3d4d5"] && chain.rows.values.allSatisfy { $0.alert.priority == .high })
    }

    /// The next sender may hear the episodes before it has read the store, and with later starts.
    @Test(arguments: [false, true], [0, 8]) func theNextSenderKeepsTheParts(isLive: Bool, start: Int) {
        var chain = Chain(Self.shops, rules: Self.managers)
        chain.pass(10, hearing: Self.thaws(0..<6))
        chain.acknowledgeAll()
        let thaws = Self.thaws(0..<6, at: start)
        chain.restart(hearing: isLive ? thaws : [], stored: isLive ? [] : thaws)
        chain.pass(70)
        #expect(chain.sent.isEmpty && chain.listed == ["d0d1d2", "d3d4d5"])
        chain.pass(10, hearing: Self.thaws(0..<4, at: start, until: 80))
        #expect(chain.heard(by: "a").count == 1 && chain.heard(by: "b").isEmpty)
        #expect(chain.rows.values.flatMap(\.alert.members.values).count { $0.end == nil } == 2)
    }

    @Test func aRestartKeepsTheWorstLimitAndTheEndsOfDeletedMembers() {
        var chain = Chain(Self.shops)
        chain.pass(10, hearing: Self.thaws(0..<6))
        let reasons = chain.rows.mapValues(\.alert.episode.reason)
        chain.restart(hearing: [], stored: (0..<6).map { AlertBench.episode("d\($0)", 0) })
        chain.pass(10)
        #expect(chain.rows.mapValues(\.alert.episode.reason) == reasons)

        chain.restart(hearing: [], stored: [])
        chain.bench.wait(5)
        let tombstones = chain.bench.core.alarmedDevices.map { Tombstone(device: $0, time: chain.bench.time) }
        chain.bench.answerLook { $0.deleted = tombstones }
        chain.pass(70)
        #expect(chain.rows.values.map(\.ending) == [.deleted])
    }

    @Test(arguments: [Ending.learned, .unwatched]) func aRestartKeepsWhyAMemberHasEnded(why: Ending) {
        var (chain, first) = (Chain(Self.shops), Self.thaws([0], until: 12))
        chain.pass(10, hearing: Self.thaws(0..<6))
        first[0].ending = why
        chain.pass(10, hearing: first)
        chain.restart(hearing: [], stored: Self.thaws([0], until: 12) + Self.thaws(1..<6))
        chain.pass(70, hearing: Self.thaws(1..<6, until: 20))
        #expect(chain.rows.values.map(\.ending) == [why])
    }

    @Test(arguments: [1, 6]) func neitherTheReasonNorTheModelDecidesWhatPeopleRead(count: Int) {
        var (plain, garbled) = (Chain(Self.shops), Chain(Self.shops))
        plain.pass(10, hearing: Self.thaws(0..<count))
        let episodes = Self.thaws(0..<count).map {
            var finding = $0.finding
            finding.reason = "stuck at 1, unconfirmed by the other metrics"
            return AnomalyEpisode(
                id: $0.id, kind: $0.kind, series: $0.series, start: $0.start, peak: $0.peak, end: nil, score: $0.score,
                value: $0.value, finding: finding, model: ModelID(name: "limit-low", version: 1))
        }
        garbled.pass(10, hearing: episodes)
        let heard = [plain, garbled].map {
            $0.heard(by: "a").map { $0.replacing(/"(reason|model)":"[^"]*"/, with: "") }
        }
        #expect(heard[0] == heard[1] && garbled.sent.map(\.priority) == [.high, .high, .high])
    }

    @Test func aMemberThatComesAfterARestartWidensNoArea() {
        var chain = Chain(Self.shops)
        chain.pass(10, hearing: Self.thaws(1..<6))
        chain.restart(hearing: [], stored: Self.thaws(0..<6))
        chain.pass(20)
        #expect(chain.sent.isEmpty && chain.listed == ["d0d1d2d3d4d5"])
    }

    @Test(arguments: [false, true]) func anIncidentOfTheReleaseBeforeStaysWholeAndQuiet(isLive: Bool) {
        var chain = Chain(Self.shops)
        chain.pass(10, hearing: Self.thaws(0..<6))
        chain.acknowledgeAll()
        for id in chain.rows.keys { chain.rows[id]?.alert.members = [:] }
        chain.bench.core.settings.rules = Self.managers.compactMap { AlertRule($0) }
        chain.restart(hearing: isLive ? Self.thaws(0..<6) : [], stored: Self.thaws(0..<6))
        chain.pass(70)
        #expect(chain.sent.isEmpty && chain.rows.values.map { $0.state(at: chain.bench.time) } == [.acknowledged])
        chain.pass(10, hearing: Self.thaws(0..<6, until: 80))
        #expect(chain.heard(by: "a").map { $0.contains("d2 and 3 more") && !$0.contains("South") } == [true])
    }

    @Test(arguments: [
        ("office: only type t", "", ["office"]), ("office: only device d1", "", ["a", "b", "office"]),
        ("office: day: nothing", "", ["a", "b"]), ("office: repeat never", "office", ["a", "b"]),
    ])
    func aTroubleGoesToTheShopsOnlyIfNobodyElseHearsIt(rule: String, deaf: String, told: [String]) {
        var chain = Chain(Self.shops, rules: Self.managers + [rule])
        chain.deaf = deaf
        var trouble = Trouble(.store, .high, "The store is away")
        trouble.isConfirmed = true
        for _ in 0..<16 {
            var report = NodeReport(node: "n0", time: chain.bench.time)
            report.troubles = [trouble]
            chain.bench.give(.examined(FlockHealth([report])))
            chain.pass(5)
        }
        #expect(chain.sent.filter { $0.key.alert.text.hasPrefix("system/store") }.map(\.key.target).sorted() == told)
    }
}
