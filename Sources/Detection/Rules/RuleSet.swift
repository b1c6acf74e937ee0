/// The rules in force. A node has all of them; an evaluation leaves some out, to measure what they add.
package struct RuleSet: Hashable, Sendable {
    /// Raw values are the words of `starling evaluate --without`.
    package enum Member: String, CaseIterable, Sendable {
        case outsideRange = "outside-range"
        case creep, stuck, shift, jump, spike
        case oddHour = "odd-hour"
        case longStay = "long-stay"
        case restless, drift
        case baseLoad = "base-load"
        case slowCreep = "slow-creep"
        case cycles, timetable, routines, forest
    }

    /// One bit for each member that is left out.
    private var missing: UInt16 = 0

    package static let all = RuleSet()

    package init(without members: [Member] = []) {
        for member in members { missing |= Self.bit(of: member) }
    }

    @inline(__always) func has(_ member: Member) -> Bool { missing == 0 || missing & Self.bit(of: member) == 0 }

    @inline(never) private static func bit(of member: Member) -> UInt16 {
        1 << UInt16(Member.allCases.firstIndex(of: member) ?? 0)
    }
}
