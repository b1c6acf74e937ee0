import Core
import Ports
import Telemetry
import Upkeep

extension LeaseWorld {
    // MARK: Message delays

    mutating func drawn(percent: Int) -> Bool { random.draw(below: 100) < percent }

    /// One delay per delivery of a message: none if it is lost, two if it is duplicated.
    mutating func deliveryDelays(isCut: Bool) -> [Int64] {
        guard isStorm else { return [quickDelay] }
        guard !isCut, !drawn(percent: scenario.lossPercent) else { return [] }
        return drawn(percent: scenario.doublePercent) ? [delay, slowDelay] : [delay]
    }

    private var quickDelay: Int64 {
        mutating get { 500 + Int64(random.draw(below: 15_000)) }
    }

    private var delay: Int64 {
        mutating get {
            drawn(percent: scenario.slowPercent) ? slowDelay : quickDelay
        }
    }

    /// A delay of up to one TTL. Half of the draws can exceed the request timeout.
    private var slowDelay: Int64 {
        mutating get {
            let longest = random.draw(below: 2) == 0 ? scenario.ttl : limits.patience
            return Int64(random.draw(below: Int(longest)))
        }
    }

    var storeDelay: Int64 {
        mutating get { isStorm ? 1_000 + Int64(random.draw(below: 300_000)) : quickDelay }
    }

    var workPause: Int64 {
        mutating get { scenario.ttl / 60 + Int64(random.draw(below: Int(scenario.ttl / 30))) }
    }

    // MARK: Disasters

    mutating func perform(_ disaster: LeaseScenario.Disaster) {
        trace.note(virtualTime, "disaster", text: "\(disaster)")
        func end(_ time: Int64) -> Moment { virtualTime.advanced(byMicroseconds: time) }
        switch disaster {
        case .cut(let node, let questions, let answers, let time):
            if questions { nodes[node].questionsCutUntil = end(time) }
            if answers { nodes[node].answersCutUntil = end(time) }
        case .nodePaused(let node, let time): nodes[node].pausedUntil = end(time)
        case .nodePausedInAct(let node, let time): nodes[node].freeze = time
        case .nodeKilled(let node, let time):
            guard nodes[node].isUp else { return }
            nodes[node].isUp = false
            nodes[node].pausedUntil = virtualTime
            after(time, node, .start)
        case .nodeLeaves(let node, let time):
            guard nodes[node].isUp, nodes[node].pausedUntil <= virtualTime else { return }
            nodes[node].returnsAfter = time
            step(node, .leave)
        case .nodeStepsDown(let node):
            guard nodes[node].isUp, nodes[node].pausedUntil <= virtualTime else { return }
            step(node, .stepDown)
        case .keeperPaused(let time): keeperPausedUntil = end(time)
        case .keeperKilled(let time):
            keeperDownUntil = end(time)
            forget()
        case .keeperEmptied: forget()
        }
        check()
    }

    private mutating func forget() {
        keeper.empty()
        keeperEmptiedAt = virtualTime
    }

    /// Ends all faults. Messages in flight still arrive with their original delay.
    mutating func calm() {
        isStorm = false
        keeperPausedUntil = min(keeperPausedUntil, virtualTime)
        keeperDownUntil = min(keeperDownUntil, virtualTime)
        wakeKeeper()
        for index in nodes.indices {
            nodes[index].pausedUntil = min(nodes[index].pausedUntil, virtualTime)
            wake(index)
            nodes[index].freeze = nil
            nodes[index].returnsAfter = 0
            if !nodes[index].isUp { start(index) }
        }
    }

    // MARK: Checks

    mutating func fail(_ problem: String) {
        problems.append("\(Trace.seconds(virtualTime)): \(problem)")
    }

    /// The nodes that believe they may act now. Paused nodes are excluded: they cannot act, and the store rejects the
    /// stale effects that they began earlier.
    var leaders: [Int] {
        nodes.indices.filter { index in
            guard nodes[index].isUp, nodes[index].pausedUntil <= virtualTime else { return false }
            if let believed = nodes[index].believed { return mayAct(index, inTerm: believed.term) }
            return nodes[index].core.term.map { mayAct(index, inTerm: $0.number) } ?? false
        }
    }

    mutating func check() {
        let leaders = leaders
        guard leaders.count > 1 else { return }
        // A lease granted before the server lost its state expires within one TTL on the slowest clock.
        let grace = scenario.ttl * 100 / (100 - LeaseLimits.driftPercentMax)
        if virtualTime < keeperEmptiedAt.advanced(byMicroseconds: grace) {
            excusedCount += 1
        } else {
            fail("\(leaders.map { nodes[$0].name }) may act at once")
        }
    }
}
