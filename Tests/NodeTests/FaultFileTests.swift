import Detection
import Logging
import Pipeline
import Ports
import Telemetry
import Testing

@testable import Node

struct FaultFileTests {
    @Test func aRestartKeepsAllFieldsAndTheReleasedFileHasNoNewOne() async throws {
        let folder = try TemporaryFolder()
        let copy = LocalCopy(folder: folder.path, logger: Logger(label: "test"))
        let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t"))
        let limit = AlarmLimit(id: "l", metric: series.metric, low: nil, high: 8)
        let start = Instant(microseconds: 9)
        var fault = AnomalyEpisode(
            id: "a", kind: .anomaly, series: series, start: start, peak: start, end: nil, score: 1, value: 9,
            finding: limit.finding(9), model: limit.model)
        (fault.isFurther, fault.otherSince, fault.provenEnd) = (true, .epoch, .distantFuture)
        await copy.keep(faults: [fault])
        #expect(await copy.readFaults().map { $0.isFurther && $0.otherSince == .epoch } == [true])
        #expect(await copy.readFaults().map(\.provenEnd) == [.distantFuture])
        let released = try LocalCopy.read(folder.path + "/faults", FaultList.init(decoding:))
        #expect(released?.faults.map { $0.isTurn || $0.otherSince != nil } == [false])
    }
}
