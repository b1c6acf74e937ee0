import Depth
import Testing

@testable import ProgramKit
@testable import YearKit

extension Serial {
    /// The short form of the year of a plant.
    @Suite(.tags(.waits), .needs(.postgres), .needs(.mosquitto)) struct RealYearTests {
        private static let stepsCount = 12

        @Test(arguments: Depth.seeds(quick: 1, deep: 1), [false, true])
        func whatWasWatchedStaysWatched(seed: UInt64, onPostgres: Bool) async throws {
            let former = seed % 2 == 1 ? Inputs.formerProgram : nil
            var tally = Year.Tally()
            let steps = Step.schedule(seed: seed, count: Self.stepsCount, withTimes: seed % 4 == 2)
            let premises = try await RealPremises(onPostgres: onPostgres, former: former)
            if let breach = try await Year.live(steps, on: premises, tally: &tally) {
                Issue.record("\(breach)\n\(steps)")
            } else if seed == 1 {
                // Other seeds may end all watches on purpose.
                #expect(tally.thawsRung > 0)
            }
            print(
                "Seed \(seed), \(onPostgres ? "PostgreSQL" : "SQLite"), \(former == nil ? "no" : "one") upgrade: \(tally)"
            )
        }

        @Test func aSpareDoesNotTakeOverByItsLastReadingOnTheShelf() async throws {
            var tally = Year.Tally()
            let steps = [Step(.setPhone, 582, 789, 160), Step(.fitSpare, 30, 530, 380)]
            let premises = try await RealPremises(onPostgres: false)
            #expect(try await Year.live(steps, on: premises, tally: &tally)?.description == nil)
        }

        @Test func aLimitRestsWhileEachNodeDies() async throws {
            var tally = Year.Tally()
            let premises = try await RealPremises(onPostgres: false)
            #expect(try await Year.live(Step.restingThroughDeaths, on: premises, tally: &tally)?.description == nil)
            #expect(tally.thawsRung > 0)
        }

        /// With `STARLING_BINARY` set to release 0.3, each of these fails.
        @Test(arguments: KnownSilence.allCases)
        func aKnownSilenceIsGone(_ silence: KnownSilence) async throws {
            var tally = Year.Tally()
            let premises = try await RealPremises(onPostgres: silence == .failover || silence == .emptyDisk)
            if let breach = try await Year.live(silence.steps, on: premises, tally: &tally) {
                Issue.record("\(breach)")
            } else {
                #expect(tally.thawsRung > 0)
            }
        }
    }
}
