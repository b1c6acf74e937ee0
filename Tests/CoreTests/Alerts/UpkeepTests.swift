import Ports
import Telemetry
import Testing

/// The silences that a replacement or planned work explains.
@Suite struct UpkeepTests {
    private let silence = AlertBench.episode("old", 0, kind: .silence)

    @Test(arguments: [false, true]) func aReplacedSensorMayBeSilentOnceItsSuccessorReports(hasReported: Bool) {
        var fitting = Fitting(silence.series.device, by: DeviceID(unchecked: "new"), entered: silence.start)
        (fitting.hasBegun, fitting.takenOver) = (true, hasReported ? silence.start : nil)
        var names = NameCatalogue()
        names.fittings.add(fitting)
        #expect(names.expects(silence) == hasReported)
    }

    @Test(arguments: [60, 3_600]) func workCoversASilenceThatIsNoticedInIt(announcedAfter seconds: Int64) {
        let (start, since) = (silence.start, silence.start.advanced(byMicroseconds: seconds * 1_000_000))
        let noticed = AnomalyEpisode(
            id: silence.id, kind: .silence, series: silence.series, start: start,
            peak: start.advanced(byMicroseconds: 1_800_000_000),
            end: nil, score: 0.5, value: 1, reason: "", model: .none)
        let work = Shelving(device: silence.series.device, since: since, until: .distantFuture)
        #expect(work.covers(Alert(noticed, fate: .told)) == (seconds == 60))
    }
}
