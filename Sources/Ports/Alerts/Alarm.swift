package import Telemetry

/// An alert with its state: what is wrong, since when, and how operators responded.
///
/// The state derives from three independent facts: active, acknowledged and shelved (docs/develop/decisions/0027).
package struct Alarm: Hashable, Sendable {
    /// An alarm's state. The first matching case applies.
    package enum State: String, Sendable, CaseIterable {
        /// Shelved until a future time.
        case shelved
        /// Active and unacknowledged.
        case open
        /// Active and acknowledged.
        case acknowledged
        /// Ended within the last week, unacknowledged, and of medium or high priority.
        case unseen
        case ended
    }

    package struct Acknowledgement: Hashable, Sendable {
        /// See `AlarmAct.by`.
        package let by: String
        package let at: Instant
        package let note: String
        /// The alarm's priority when acknowledged. A higher priority needs a new acknowledgement.
        package let priority: AlarmPriority
        /// The alarm's worst value when acknowledged.
        package let value: Double?
        /// `Alert.through` when the operator accepted the alarm, or nil. Later episodes are not accepted.
        package let acceptedThrough: Instant?

        package init(
            by: String, at: Instant, note: String, priority: AlarmPriority, value: Double? = nil,
            acceptedThrough: Instant? = nil
        ) {
            self.value = value
            self.acceptedThrough = acceptedThrough
            self.by = by
            self.at = at
            self.note = note
            self.priority = priority
        }
    }

    /// The author, time and note of an operator's action.
    package struct Remark: Hashable, Sendable {
        package let by: String
        package let at: Instant
        package let note: String

        package init(by: String, at: Instant, note: String) {
            self.by = by
            self.at = at
            self.note = note
        }
    }

    package var alert: Alert
    package var acknowledgement: Acknowledgement?
    /// Whether it is active and high, and rules or filters keep it from all receivers. It is set with `deliveries`.
    package var isUntaken = false
    /// In the answer to an action: it holds, but neither the store nor a node's disk has taken it.
    package var isUnsaved = false
    package var shelved: Remark?
    package var shelvedUntil: Instant?
    /// What operators have done, in its order. `history` is the list to show.
    package var acts: [ActRecord] = []
    /// The shelvings and the planned work of its device, once a list has read them.
    package var shelvings: [Shelving]?
    /// The revision. Increases when an operator changes the state, the priority or device count rises, or news comes.
    package var rev: Int64
    /// What holds now, if the worst fault has passed. `AlarmListService.detailed` adds it.
    @IndirectOptional package var present: AnomalyEpisode?
    /// The highest priority that what holds now deserves; nil until somebody has looked.
    package var presentPriority: AlarmPriority?
    /// The figure that a finding of the series' diary is about, day by day. It comes with the next two.
    package var days: [DayFigure] = []
    /// The usual range for the hour of the peak, and the devices of an incident. `AlarmListService.detailed` adds them.
    package var usualAtPeak: ClosedRange<Double>?
    package var members: [DeviceID]?
    package var deliveries: [DeliveryStatus] = []
    /// The other rows that are listed as part of this alarm.
    package var twins: [AlertID] = []
    /// Whether another alarm of its series began in its off-delay, which ends that. `listed` sets it.
    var isReplaced = false
    /// The device's other alarms that this one speaks for. `folded` adds them.
    package var parts: [Alarm] = []

    package init(
        _ alert: Alert, acknowledgement: Acknowledgement? = nil, shelved: Remark? = nil,
        shelvedUntil: Instant? = nil, rev: Int64 = 1
    ) {
        self.alert = alert
        self.acknowledgement = acknowledgement
        self.shelved = shelved
        self.shelvedUntil = shelvedUntil
        self.rev = rev
    }

    package var id: AlertID { alert.id }
    /// How urgent the alarm is now. The alert has the highest priority that it has had.
    package var priority: AlarmPriority { min(alert.priority, presentPriority ?? .high) }
    package var shelvedAt: Instant? { shelved?.at }
    package var isOver: Bool { alert.episode.end != nil }
    package var isAccepted: Bool { acknowledgement?.acceptedThrough == alert.through }

    /// Why the alarm has ended; nil while it is active. Releases up to 0.3 said that only in the reason.
    package var ending: Ending? {
        guard isOver else { return nil }
        let finding = alert.episode.finding
        let said: Ending =
            finding.isDeleted ? .deleted : finding.isUnwatched || finding.isRetired ? .unwatched : .recovered
        return max(said, alert.episode.ending ?? .recovered, isAccepted ? .accepted : .recovered)
    }

    /// The time of the first normal reading, once the off-delay has elapsed; nil while the alarm is active.
    package func end(at now: Instant) -> Instant? {
        guard let end = alert.episode.end else { return nil }
        return isAccepted || isReplaced || alert.isEndSure(at: now) ? end : nil
    }

    /// A value is news to a person who has seen one, if it is so many times as far outside.
    package static let worseTimesSeen = 2.0

    /// How long an unacknowledged alarm stays listed after it ends, in microseconds.
    package static let unseenFor: Int64 = 7 * 86_400_000_000

    /// How long an acknowledgement stays valid at this priority, in microseconds; nil means indefinitely.
    private static func seenFor(_ priority: AlarmPriority) -> Int64? {
        switch priority {
        case .low: nil
        case .medium: 7 * 86_400_000_000
        case .high: 86_400_000_000
        }
    }

    /// The acknowledgement, if it is still valid.
    package func acknowledgement(at now: Instant) -> Acknowledgement? {
        guard let acknowledgement, acknowledgement.priority >= alert.priority, !hasGoneFurther,
            acknowledgement.acceptedThrough == nil || isAccepted,
            alert.news?.came(after: acknowledgement.at, by: now) != true
        else { return nil }
        // The acknowledgement of an ended alarm never expires.
        guard !isOver else { return acknowledgement }
        // Nobody has seen a broken limit or an urgent fault that came back afterwards.
        let isBack = alert.times > 1 && acknowledgement.at < alert.through && alert.through <= now
        if isBack, alert.priority == .high || alert.what == .limit { return nil }
        guard let length = Self.seenFor(priority) else { return acknowledgement }
        return now < acknowledgement.at.advanced(byMicroseconds: length) ? acknowledgement : nil
    }

    private var hasGoneFurther: Bool {
        !isAccepted && acknowledgement?.value.map(alert.episode.hasGoneFurther) == true
    }

    package func isShelved(at now: Instant) -> Bool { shelvedUntil.map { now < $0 } ?? false }

    package func state(at now: Instant) -> State {
        if isShelved(at: now) { return .shelved }
        let isSeen = acknowledgement(at: now) != nil
        guard let end = end(at: now) else { return isSeen ? .acknowledged : .open }
        let isFresh = now < end.advanced(byMicroseconds: Self.unseenFor)
        return !isSeen && isFresh && alert.priority > .low ? .unseen : .ended
    }
}

/// Selects alarms from a store.
package struct AlarmQuery: Hashable, Sendable {
    /// Selects alarms that overlap `from..<to`.
    package var from: Instant
    package var to: Instant
    package var device: DeviceID?
    /// Selects only the alarms of these series. A store then returns no fleet incidents.
    package var among: SeriesSelection?
    /// Lets a store leave out the incidents that list all their members, and none of these.
    package var members: Set<DeviceID>?
    package var kind: AnomalyEpisode.Kind?
    /// Selects only the alarm with this id.
    package var id: AlertID?
    /// Selects only the alarms with these ids.
    package var ids: Set<AlertID>?
    /// Selects only the alarms that are themselves shelved at this time. Without a `kind`, only those of devices.
    package var shelvedAt: Instant?
    /// Selects only alarms whose state may differ from `ended` at this time; nil selects all.
    package var currentAt: Instant?
    /// Selects only alarms that an operator accepted at or after this time.
    package var acceptedSince: Instant?
    /// Whether a selection also has what its sensors raised before a fitting took them elsewhere.
    package var isForRecord = false
    /// Whether the alarms' states and their order follow what holds now. A node must ask the owners for that.
    package var followsPresent = false
    package var limit: Int

    package init(
        from: Instant = .distantPast, to: Instant = .distantFuture, device: DeviceID? = nil,
        kind: AnomalyEpisode.Kind? = nil, id: AlertID? = nil, currentAt: Instant? = nil, limit: Int
    ) {
        self.from = from
        self.to = to
        self.device = device
        self.kind = kind
        self.id = id
        self.currentAt = currentAt
        self.limit = limit
    }
}

/// A period during which new alarms on a device are shelved, because an operator shelved one of its alarms.
package struct Shelving: Hashable, Sendable {
    package let device: DeviceID
    package let since: Instant
    package let until: Instant
    package let remark: Alarm.Remark?

    package init(device: DeviceID, since: Instant, until: Instant, remark: Alarm.Remark? = nil) {
        self.remark = remark
        self.device = device
        self.since = since
        self.until = until
    }

    /// A silence starts at the last reading, which may be before the work. So it counts from when it was noticed.
    package func covers(_ alert: Alert) -> Bool {
        let episode = alert.episode
        return episode.kind.isOfDevice && episode.series.device == device
            && (episode.kind == .silence ? episode.peak : episode.start) >= since
    }
}
