import Alerting
import Core
import Detection
import Ports
import Telemetry
import Testing

/// A logger sends its present reading, and then a thaw of the last minutes.
struct LateThawTests {
    private var site = SiteBench()

    /// Polls bring the owner's records, with the ends that a store gives them.
    private mutating func pass(_ seconds: Int64) {
        for _ in 0..<seconds {
            site.owner.compare(for: 1)
            site.sender.wait(1)
            guard !site.sender.looks.isEmpty else { continue }
            let faults = exchange(&site.owner.faults, with: []).filter { $0.kind == .anomaly }.map { [site] in
                var fault = $0
                let good = site.owner.stored.first { $0.time > fault.start && $0.result != .anomaly }
                fault.end = fault.provenEnd ?? good?.time
                return fault
            }
            site.sender.answerLook { $0.faults = faults }
            site.store()
            _ = site.sender.answerPosts()
        }
    }

    @Test(arguments: [(false, 0), (false, 100), (true, 0), (true, 100)] as [(Bool, Int64)], [0, 6, 100] as [Int64])
    mutating func itEndsWithItsFirstGoodValue(_ upload: (isNewestFirst: Bool, patience: Int64), pause: Int64) {
        site.owner.models.limits = FaultBench(for: upload.patience).models.limits
        site.owner.hear(4, ago: 800)
        site.owner.hear(4)
        let end = site.owner.time(ago: 360)
        let thaw: [(Int64, Double)] = [(660, 4), (600, 20), (540, 21), (480, 20), (420, 20), (360, 4), (300, 4)]
        for (ago, value) in upload.isNewestFirst ? thaw.reversed() : thaw {
            site.owner.hear(value, ago: ago + site.owner.now)
            pass(pause)
        }
        pass(150)
        #expect(site.alarm?.alert.episode.end == end)
    }

    @Test mutating func aRestartDuringTheUploadLosesNoEnd() {
        site.owner.models.limits = FaultBench(for: 0).models.limits
        site.owner.hear(4)
        site.owner.hear(20, ago: 600)
        pass(150)
        site.owner = site.owner.restarted(after: 0, for: 0)
        let end = site.owner.time(ago: 500)
        site.owner.hear(4, ago: 500)
        pass(200)
        #expect(site.alarm?.alert.episode.end == end)
    }
}
