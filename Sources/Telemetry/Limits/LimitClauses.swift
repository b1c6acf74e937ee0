/// What a limit can say besides its bounds. Release 0.3 knows none of it.
package struct LimitClauses: Hashable, Sendable {
    /// The limit covers only equipment of this kind.
    package var kind: String?
    /// The id of the limit that this one displaces on the series that both cover.
    package var insteadOf: String?
    package var hours: LimitHours?
    package var circumstance: Circumstance?
    /// What the owner wants the reader of an alarm to do.
    package var advice: String?

    package init(
        kind: String? = nil, insteadOf: String? = nil, hours: LimitHours? = nil, circumstance: Circumstance? = nil,
        advice: String? = nil
    ) {
        (self.kind, self.insteadOf, self.hours) = (kind, insteadOf, hours)
        (self.circumstance, self.advice) = (circumstance, advice)
    }

    package var isEmpty: Bool { self == LimitClauses() }
    /// Whether there are times at which the limit does not apply.
    package var canRest: Bool { hours != nil || circumstance != nil }
}
