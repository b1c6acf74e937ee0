import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Alert ids for all kinds of device and metric names.
@Suite struct NameTests {
    private static func series(_ device: String, _ metric: String) -> Series {
        Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: metric))
    }

    private static let time = Instant(microseconds: 1_795_359_845_000_000)

    /// Receivers rely on these ids, so a name is escaped only where two ids would collide.
    @Test(arguments: [
        ("press-7", "temperature", "press-7/temperature"), ("Halle 2", "cpu %", "Halle 2/cpu %"),
        ("hall/pump", "flow", "hall/pump/flow"), ("hall", "pump/flow", "hall/pump%2Fflow"), ("50%2F", "x%", "50%2F/x%"),
        ("a", "b%2fc", "a/b%252fc"), ("a", "%%2F/", "a/%%252F%2F"), ("d", "silence", "d/silence"),
        ("d", "40001", "d/40001"),
        ("d/m", "silence", "d/m/%00silence"), ("d/m", "anomaly", "d/m/%00anomaly"), ("d/m", "40001", "d/m/%0040001"),
        ("fleet", "t", "fleet/t"), ("温度/🌡️", "Cafe\u{301}", "温度/🌡️/Cafe\u{301}"),
    ])
    func anomaliesAreCalledByDeviceMetricAndStart(device: String, metric: String, name: String) {
        let id = AlertID.anomaly(of: Self.series(device, metric), from: Self.time)
        #expect(id == AlertID("\(name)/1795359845000000"))
    }

    @Test func silencesAndIncidentsHaveIdsOfTheirOwn() {
        #expect(AlertID.silence(of: Self.series("d", "t"), from: Self.time) == "d/t/silence/1795359845000000")
        #expect(
            AlertID.incident(of: Metric(unchecked: "t"), .silence, from: Self.time)
                == "fleet/t/silence/1795359845000000")
        #expect(
            AlertID.silence(of: Self.series("fleet", "t"), from: Self.time) == "fleet/%00t/silence/1795359845000000")
        #expect(
            AlertID.silence(of: Self.series("fleet", "é"), from: Self.time) == "fleet/%00é/silence/1795359845000000")
    }

    /// Builds device and metric names from up to three troublesome fragments.
    @Test func noTwoThingsHaveOneId() {
        let parts = ["/", "%", "2F", "fleet", "silence", "anomaly", "1", "00", "e\u{301}", "é"]
        let two = parts.flatMap { one in parts.map { one + $0 } }
        let names =
            parts + two + two.filter { $0.utf8.contains(UInt8(ascii: "/")) }.flatMap { one in parts.map { one + $0 } }
        var ids: Set<AlertID> = []
        var count = 0
        func add(_ id: AlertID) {
            for one in [id, id.with(2), id.with("other")] {
                ids.insert(one)
                count += 1
            }
        }
        for metric in names {
            for device in names {
                let series = Self.series(device, metric)
                add(.anomaly(of: series, from: Instant(microseconds: 1)))
                add(.silence(of: series, from: Instant(microseconds: 1)))
            }
            for kind in [AnomalyEpisode.Kind.anomaly, .silence] {
                let id = AlertID.incident(of: Metric(unchecked: metric), kind, from: Instant(microseconds: 1))
                add(id)
                add(id.with("wanted"))
            }
        }
        #expect(ids.count == count && count > 100_000)
    }

    // MARK: Notifying

    private static func episode(_ device: String, _ metric: String, _ end: Double? = nil) -> AnomalyEpisode {
        let plain = AlertBench.episode(device, 0, end, metric: metric)
        return AlertBench.episode(device, 0, end, metric: metric, id: .anomaly(of: plain.series, from: plain.start))
    }

    @Test func namesThatJoinOrLookAlikeAreToldEachByItself() {
        var bench = AlertBench.sender()
        let names = [("hall/pump", "flow"), ("hall", "pump/flow"), ("Café", "t"), ("Cafe\u{301}", "t")]
        bench.give(.heard(names.map { Self.episode($0, $1) }))
        bench.wait(2.1)
        let sent = bench.deliverAll()
        #expect(
            Set(sent.map { Array($0.utf8) })
                == Set(
                    ["hall/pump/flow", "hall/pump%2Fflow", "Café/t", "Cafe\u{301}/t"].map {
                        Array("\($0)/1795359600000000/start".utf8)
                    }))
        #expect(sent.count == 4)
        bench.give(.heard(names.map { Self.episode($0, $1, 3) }))
        #expect(bench.deliverAll().count == 4)
        #expect(bench.core.pendingCount == 0)
    }

    /// An alert sent by a version that did not escape names keeps the id that receivers know.
    @Test func whatAnOlderVersionToldGoesOnUnderItsId() {
        let former = AlertID("hall/pump/flow/1795359600000000")
        let old = AlertBench.episode("hall", 0, metric: "pump/flow", id: former)
        var bench = AlertBench()
        bench.give(.sending(true))
        bench.answerLook {
            $0.alerts = [Alert(old, fate: .told)]
            // One of its start messages is still undelivered.
            let key = AlertDelivery.Key(alert: former, event: .start, target: AlertBench.target.id)
            $0.deliveries = [AlertDelivery(key: key, body: [1], created: old.start, next: old.start)]
            // Another series had the same id, so its alert was never sent.
            $0.episodes = [Self.episode("hall", "pump/flow"), Self.episode("hall/pump", "flow")]
        }
        bench.wait(2.1)
        #expect(
            Set(bench.deliverAll())
                == ["hall/pump/flow/1795359600000000/start", "hall/pump/flow/1795359600000000/other/start"])
        bench.give(.heard([Self.episode("hall", "pump/flow", 5), Self.episode("hall/pump", "flow", 5)]))
        #expect(
            Set(bench.deliverAll())
                == ["hall/pump/flow/1795359600000000/end", "hall/pump/flow/1795359600000000/other/end"])
        bench.wait(30)
        bench.answerLook {
            $0.alerts = [Alert(old.ended(at: 5), fate: .told)]
            $0.episodes = [Self.episode("hall", "pump/flow", 5), Self.episode("hall/pump", "flow", 5)]
        }
        bench.wait(3)
        #expect(bench.deliverAll() == [])
    }
}

extension AnomalyEpisode {
    fileprivate func ended(at seconds: Int64) -> AnomalyEpisode {
        AnomalyEpisode(
            id: id, kind: kind, series: series, start: start, peak: peak,
            end: start.advanced(byMicroseconds: seconds * 1_000_000), score: score, value: value, reason: reason,
            model: model)
    }
}
