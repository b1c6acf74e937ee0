import Core
import Ports
import Telemetry
import Upkeep

/// The result of the lease simulation for one seed.
package struct LeaseReport: Sendable, CustomStringConvertible {
    package let scenario: LeaseScenario
    package let fault: PlantedLeaseFault?
    package let problems: [String]
    package let digest: UInt64
    package let eventsCount: UInt64
    /// Committed effects, and effects that came too late and were refused.
    package let effectsCount: Int
    package let refusalsCount: Int
    /// How often two leaders were tolerated because the lease server had lost its state.
    package let excusedCount: Int
    /// The longest time from the end of a fault phase until a node led, in thousandths of the TTL.
    package let leaderAfterMax: Int64
    /// The longest time from a leader's leave until another node led, in microseconds.
    package let successorAfterMax: Int64
    package let lines: [String]

    /// The polling interval while waiting for a leader.
    static let look: Int64 = 5_000
    package static let successorMax: Int64 = 500_000

    package init(seed: UInt64, fault: PlantedLeaseFault? = nil, isTraced: Bool = false) {
        let scenario = LeaseScenario(seed: seed)
        var world = LeaseWorld(scenario, fault: fault, isTraced: isTraced)
        var leaderAfterMax: Int64 = 0
        var successorAfterMax: Int64 = 0
        for storm in scenario.storms where world.problems.isEmpty {
            Self.storm(storm, &world)
            leaderAfterMax = max(leaderAfterMax, Self.settle(&world))
            guard world.problems.isEmpty else { break }
            successorAfterMax = max(successorAfterMax, Self.succeed(&world))
        }
        self.scenario = scenario
        self.fault = fault
        problems = world.problems
        digest = world.trace.digest
        eventsCount = world.trace.eventsCount
        effectsCount = world.tokens.effectsCount
        refusalsCount = world.tokens.refusalsCount
        excusedCount = world.excusedCount
        self.leaderAfterMax = leaderAfterMax * 1_000 / scenario.ttl
        self.successorAfterMax = successorAfterMax
        lines = world.trace.lines
    }

    private static func storm(_ steps: [LeaseScenario.Step], _ world: inout LeaseWorld) {
        let start = world.virtualTime
        world.isStorm = true
        for step in steps {
            world.run(until: start.advanced(byMicroseconds: step.at))
            world.perform(step.disaster)
        }
        world.run(until: start.advanced(byMicroseconds: LeaseScenario.stormLength * world.scenario.ttl))
        world.calm()
    }

    /// Checks that a leader is elected within two TTLs and stays leader for two more.
    private static func settle(_ world: inout LeaseWorld) -> Int64 {
        let start = world.virtualTime
        let ttl = world.scenario.ttl
        let end = start.advanced(byMicroseconds: 2 * ttl)
        let time = wait(until: end, &world) { !$0.leaders.isEmpty }
        world.run(until: end)
        if world.leaders.count != 1 { world.fail("no leader two TTLs after the storm") }
        let ends = world.endsCount
        let effects = world.tokens.effectsCount
        world.run(until: end.advanced(byMicroseconds: 2 * ttl))
        if world.endsCount != ends { world.fail("a leader lost its lease without a fault") }
        if world.tokens.effectsCount == effects { world.fail("the leader does nothing") }
        return time ?? 2 * ttl
    }

    /// Makes the leader leave, and checks that another node leads within half a second.
    private static func succeed(_ world: inout LeaseWorld) -> Int64 {
        guard let leader = world.leaders.first else { return 0 }
        world.nodes[leader].returnsAfter = successorMax
        world.step(leader, .leave)
        let end = world.virtualTime.advanced(byMicroseconds: successorMax)
        let time = wait(until: end, &world) { $0.leaders.contains { $0 != leader } }
        if time == nil { world.fail("no node took over from \(world.nodes[leader].name)") }
        return time ?? successorMax
    }

    private static func wait(
        until end: Moment, _ world: inout LeaseWorld, _ condition: (LeaseWorld) -> Bool
    ) -> Int64? {
        let start = world.virtualTime
        while !condition(world) {
            guard world.virtualTime < end else { return nil }
            world.run(until: min(end, world.virtualTime.advanced(byMicroseconds: look)))
        }
        return world.virtualTime.microseconds - start.microseconds
    }

    package var isGood: Bool { problems.isEmpty }

    package var description: String {
        (["seed \(scenario.seed): \(isGood ? "good" : "FAILED")"] + problems.map { "  \($0)" }
            + scenario.storms.enumerated().flatMap { index, steps in
                ["storm \(index):"] + steps.map { "  \($0)" }
            })
            .joined(separator: "\n")
    }
}
