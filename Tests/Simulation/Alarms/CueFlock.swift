import Core
import Detection
import Ports
package import Telemetry

/// Three scoring roles, of which one owns a cue and the others take its word. It mirrors the driver `CueRounds`.
package struct CueFlock {
    private struct Member {
        var role = VirtualOwner()
        var models = ModelRegistry()
        var cursor: UInt64 = 0
    }

    private var members = [Member(), Member(), Member()]
    private var owner = 0
    private var store = AlarmRecords()
    private var callsCount: UInt64 = 0

    package init() {}

    package func situation(on node: Int) -> Situation { members[node].models.limits.situation }

    /// The node comes back with nothing in its memory. If it owned the cue, the next one takes that over.
    package mutating func kill(_ node: Int) {
        members[node] = Member()
        guard node == owner else { return }
        owner = (node + 1) % members.count
        for index in members.indices { members[index].cursor = 0 }
    }

    package mutating func report(_ reading: Reading) {
        let now = Moment(microseconds: reading.time.microseconds)
        var call = ScoreCall(origin: LogID(high: 0, low: 1), writer: .unclaimed, number: CallNumber(callsCount))
        callsCount += 1
        call.append(
            slot: Slot(0), series: call.add(series: [reading.series]), time: reading.time, value: reading.value,
            receivedAt: reading.time, position: LogPosition(callsCount))
        var (member, verdicts) = (warmed(members[owner], now), VerdictBatch())
        member.role.takeCues(in: call, &member.models, now: now, at: reading.time)
        _ = member.role.slot.scoreIfOpen(call, call.parts[0], now: now, models: &member.models) { verdicts.append($0) }
        let batch = ReadingBatch(receivedAt: reading.time, readings: [reading])
        store.commit(ScoredBatch(position: .start, readings: batch, verdicts: verdicts), at: reading.time)
        _ = store.flush(member.role.slot.takeChanged(atMost: .max))
        members[owner] = member
    }

    /// All nodes put the limits in force, survey what they own, and ask the owner.
    package mutating func makeRound(under limits: LimitIndex, at wall: Instant) {
        let now = Moment(microseconds: wall.microseconds)
        for index in [owner] + members.indices.filter({ $0 != owner }) {
            var member = index == owner ? warmed(members[index], now) : members[index]
            member.role.cues.use(limits, in: &member.models, at: wall)
            member.role.surveyCues(store, &member.models, now: now, at: wall)
            if index != owner {
                let (reports, cursor) = members[owner].role.cues.reports(since: member.cursor, countMax: .max)
                member.role.cues.take(reports, &member.models, now: now) { [slot = member.role.slot] _ in slot }
                member.cursor = cursor
            }
            members[index] = member
        }
    }

    private func warmed(_ member: Member, _ now: Moment) -> Member {
        var member = member
        guard RollCall.states(of: member.role.slot) == nil else { return member }
        for event in [SlotCore.Event.owned(from: nil), .warmed(Array(store.latest.values), [])] {
            _ = member.role.slot.handle(event, now: now, models: &member.models)
        }
        return member
    }
}
