import Core
import Ports
import Telemetry
import Testing

@testable import Node

/// Silences as `/anomalies` reports them. Times are in seconds.
struct SilenceEpisodeTests {
    private static let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "m"))

    @Test(
        arguments: [("10s", 10, "10 s"), ("2h", 7_200, "2 h"), ("2h", 75, "1 min 15 s")] as [(String, Int64, String)])
    func aHoldingIsTheTimeoutIfThatHasRunOut(holding: String, waited: Int64, length: String) {
        let names = NameCatalogue().applying([NameEntry(Self.series.device, .holdsFor(Self.series.metric), holding)])
        let silence = Self.silence(100, noticed: 100 + waited, end: nil, every: 25)
        #expect(AnomalyEpisode(silence, at: silence.noticed, names).reason.hasPrefix("nothing heard for \(length):"))
    }

    private static func instant(_ seconds: Int64) -> Instant { Instant(microseconds: seconds * 1_000_000) }

    private static func silence(
        _ start: Int64, noticed: Int64, end: Int64?, every interval: Int64 = 5
    ) -> Silence {
        Silence(
            series: series, start: instant(start), noticed: instant(noticed), end: end.map(instant), value: 7,
            usualInterval: interval * 1_000_000)
    }

    @Test(
        arguments: [
            // Arguments: detection time, end, now, usual interval, expected score, expected duration.
            (175, nil, 175, 25, 0.5, "1 min 15 s"), (175, nil, 210, 25, 110.0 / 150, "1 min 50 s"),
            (175, nil, 1_000, 25, 1, "15 min"),
            (175, 250, 1_000, 25, 1, "2 min 30 s"), (175, 176, 1_000, 25, 76.0 / 150, "1 min 16 s"),
            // The silence was ended by a late reading.
            (175, 100, 1_000, 25, 0.5, "1 min 15 s"),
            // The device's clock is an hour behind, or ahead.
            (3_775, nil, 3_800, 25, 100.0 / 150, "1 min 40 s"), (-3_500, nil, -3_475, 25, 100.0 / 150, "1 min 40 s"),
            (160, nil, 160, 0, 0.5, "1 min"), (160, nil, 175, 1, 0.625, "1 min 15 s"),
        ] as [(Int64, Int64?, Int64, Int64, Double, String)])
    func itSaysForHowLongNothingWasHeard(
        noticed: Int64, end: Int64?, now: Int64, interval: Int64, score: Double, length: String
    ) {
        let silence = Self.silence(100, noticed: noticed, end: end, every: interval)
        let episode = AnomalyEpisode(silence, at: Self.instant(now))
        #expect(episode.id == "d/m/silence/100000000")
        #expect(episode.kind == .silence && episode.model == .none && episode.value == 7)
        #expect(episode.start == Self.instant(100) && episode.end == end.map(Self.instant))
        #expect(episode.start <= episode.peak && episode.peak <= episode.end ?? .distantFuture)
        #expect(abs(episode.score - score) < 1e-9)
        let rhythm =
            interval > 0 ? ": it usually reports every \(interval) s" : "; how often it reports is not known yet"
        #expect(episode.reason == "nothing heard for \(length)\(rhythm)")
    }

    /// The device's clock is two hours behind. A node's clock without a date says nothing.
    @Test(
        arguments: [(1_800_000_000, "11 min"), (1_800_000_590, "2 min 15 s"), (50, "2 min 15 s")] as [(Int64, String)])
    func aSilenceThatIsNoticedLateCountsFromItsLastReceipt(heard: Int64, length: String) {
        let silence = Silence(
            series: Self.series, start: Self.instant(1_799_992_800), noticed: Self.instant(1_800_000_600), end: nil,
            value: 7, usualInterval: 25_000_000, heard: Self.instant(heard))
        let episode = AnomalyEpisode(silence, at: Self.instant(1_800_000_660))
        #expect(episode.reason.hasPrefix("nothing heard for \(length):"))
    }

    @Test func aStoreMaySayAnything() {
        for microseconds in [.min, -1, 0, .max] as [Int64] {
            let silence = Silence(
                series: Self.series, start: Instant(microseconds: microseconds),
                noticed: Instant(microseconds: -(microseconds / 2)), end: nil, value: 0, usualInterval: microseconds)
            for now in [Instant.distantPast, .epoch, .distantFuture] {
                let episode = AnomalyEpisode(silence, at: now)
                #expect((0.5...1).contains(episode.score))
            }
        }
    }

    @Test func theLatestStartComesFirstWhateverItsKind() {
        let rows = [10, 30].map { time in
            AnomalyRow(
                series: Self.series, time: Self.instant(time), value: 1, score: 0.8, model: .none,
                normalAfter: Self.instant(time + 1))
        }
        let anomalies = AnomalyEpisode.episodes(of: rows.reversed())
        let silences = [40, 20, 5].map { Self.silence($0, noticed: $0 + 10, end: nil) }
        let all = AnomalyEpisode.newest(of: anomalies, silences, limit: 4, at: Self.instant(50))
        #expect(all.map(\.start) == [40, 30, 20, 10].map(Self.instant))
        #expect(all.map(\.kind) == [.silence, .anomaly, .silence, .anomaly])
    }

    @Test(
        arguments: [
            (0, "0 ms"), (-5, "0 ms"), (200_000, "200 ms"), (1_000_000, "1 s"), (1_550_000, "1.5 s"),
            (9_960_000, "9.9 s"),
            (10_900_000, "10 s"), (60_000_000, "1 min"), (200_000_000, "3 min 20 s"), (3_600_000_000, "1 h"),
            (3_605_000_000, "1 h"), (5_400_000_000, "1 h 30 min"), (90_000_000_000, "1 d 1 h"),
            (864_000_000_000, "10 d"),
        ] as [(Int64, String)])
    func spansAreSaidInTwoUnits(microseconds: Int64, text: String) {
        #expect(SpanText(microseconds: microseconds).description == text)
    }
}
