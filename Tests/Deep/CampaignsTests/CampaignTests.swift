import Campaign
import Foundation
import Harness
import Simulation
import Synchronization
import Testing

@testable import ProgramKit

extension Serial {
    /// Short fault-injection campaigns with fixed seeds, on a real cluster and its servers under load.
    /// `cluster/campaign` runs long ones with any seed.
    @Suite(.timeLimit(.minutes(10)), .needs(Need(remedy: CampaignSettings.obstacle)))
    struct CampaignTests {
        private static let seeds: [UInt64] = [11, 12, 13]
        private static let nodesCount = 4
        private static let milliseconds = 45_000

        /// The campaigns run concurrently, because they mostly wait.
        @Test func everyPromiseIsKept() throws {
            let binary = try Programs.starling()
            var settings = CampaignSettings(
                binary: binary, clockLibrary: try StepClock.library(beside: binary)
            ) { _ in }
            settings.devicesCount = 100
            let made = settings
            let outcomes = Mutex<[Outcome]>([])
            DispatchQueue.concurrentPerform(iterations: Self.seeds.count) { index in
                let schedule = CampaignSchedule(
                    seed: Self.seeds[index], nodesCount: Self.nodesCount, milliseconds: Self.milliseconds)
                let report = Result { try CampaignRun.run(schedule, made) }
                outcomes.withLock { $0.append(Outcome(schedule: schedule, report: report)) }
            }
            for outcome in outcomes.withLock({ $0 }) {
                let report = try outcome.report.get()
                #expect(report.isGood, "\(outcome.schedule)\n\(report.table)")
                #expect(report.accepted > 2_000 && report.pruned == settings.ghostsCount)
            }
        }

        private struct Outcome: Sendable {
            let schedule: CampaignSchedule
            let report: Result<CampaignReport, any Error>
        }
    }
}
