package import Core
package import Detection
package import Ports
package import Telemetry

/// The alerting state machine: turns episodes into alerts, groups similar ones into incidents, and tracks their
/// delivery.
///
/// It is deterministic, with no clock, socket or randomness of its own. The node drives it, as do simulations with
/// sender crashes, store outages and failing receivers.
///
/// ## How to drive it
///
/// Send `tick` a few times a second, and `sending` whenever this node becomes or stops being the sender. Perform the
/// effects, concurrently if you like, and report each result: `look` as `looked` or `lookFailed`, `record` as
/// `recorded` or `recordFailed`, `post` as `posted`. At most one `look` (store poll) and one `record` are in flight.
///
/// ## Guarantees
///
/// 1. **Stored before sent.** A delivery is sent once it is stored with its alert. If that fails, it is sent
///    immediately and stored later.
/// 2. **At least once.** After a crash, the next sender finds the stored deliveries and derives the rest from the
///    stored episodes. A delivery has the same id on every node, so receivers can deduplicate.
/// 3. **Once per episode.** An episode that overlaps a known one of its series is the same, whatever its id: a new
///    subscriber joins the live feed mid-episode, and late readings move episode starts.
/// 4. **In order**, per alarm and target. An undeliverable message blocks the next until it is abandoned.
/// 5. **Delivery follows state.** A target's last message comes to agree with the alarm (`DeliveryPlan`).
/// 6. **Bounded memory**: see `AlertLimits`.
package struct AlertCore: Hashable, Sendable {
    package enum Event: Hashable, Sendable {
        case tick
        case sending(Bool)
        /// An administrator has changed the receivers or their rules.
        case receivers(Audience)
        /// The live feed reported episodes that began, changed or ended.
        case heard([AnomalyEpisode])
        /// Owners have recorded how alarms go on. Send it before the episodes of the same readings.
        case turned([AnomalyEpisode])
        /// How the nodes are. Send it every few seconds.
        case examined(FlockHealth)
        /// The forecasts of all owners that answered. Send it every few seconds.
        case foreseen([Forecast], isWhole: Bool)
        /// The nodes' answers to `peerAlarms`. Send it every few seconds.
        case compared([PeerAlarm], PeerGroup.Kind)
        /// What a `Bulletin` has made.
        case composed([AlertDelivery])
        case looked(AlertPoll)
        /// What the node's copy of the alarms has, while a poll fails or hangs. It has no episodes, and ends no poll.
        case recalled(AlertPoll)
        /// - Parameter activeDevices: the count according to the nodes.
        case lookFailed(activeDevices: Int)
        /// - Parameter fresh: the newly inserted deliveries.
        case recorded(UInt64, fresh: Set<AlertDelivery.Key>)
        /// The write failed, but may still have been committed.
        case recordFailed(UInt64)
        case posted(AlertDelivery.Key, PostAnswer)

        var isAnswer: Bool { if case .posted = self { true } else { false } }
    }

    package enum Effect: Hashable, Sendable {
        case look(AlertPoll.Request)
        case record(UInt64, AlertChange)
        case post(AlertDelivery)
        case note(Note)
    }

    /// An event for logs and metrics.
    package enum Note: Hashable, Sendable {
        case told(Alert, AlertDelivery.Event)
        case muted(Alert)
        case grouped
        /// The alarm is not sent, because another of its device speaks for it.
        case joined(Alert)
        case delivered(AlertDelivery.Key)
        /// The attempt failed and will be retried.
        case failed(AlertDelivery.Key, reason: String)
        case gaveUp(AlertDelivery.Key, reason: String)
    }

    package var settings: AlertSettings { didSet { outbox.follow(settings) } }
    /// The names for messages and for the filter. The driver keeps them current.
    package var names = NameCatalogue()
    /// The value limits, which give a silence its priority. The driver keeps them current too.
    package var valueLimits = LimitIndex()
    package internal(set) var isSender = false
    var sendingSince = Instant.distantPast
    var outbox: Outbox

    // Known episodes and incidents
    var lines: [AlertLine: [AlertEntry]] = [:]
    var entriesCount = 0
    var deviceLines: [DeviceID: DeviceLines] = [:]
    var held: [HeldEpisode] = []
    var fleets = Incidents()
    var reportedLines: [AnomalyEpisode.Strand: Set<AlertLine>] = [:]
    /// Each line's latest records of ends without a recovery. They may come before those ends.
    var endings: [AlertLine: [AnomalyEpisode]] = [:]
    var newest: [Series: LatestMetric] = [:]
    /// The troubles that may explain silences.
    var causes: [Alert] = []
    /// The series of each alert id in the last poll. Ids written by release 0.1 may collide with new ones.
    var taken: [AlertID: Series] = [:]
    var pauses = Pauses()
    var incidentShelvings: [Shelving] = []
    package var activeDevices = 0
    /// The alarms that operators have acknowledged or shelved.
    var handled: [AlertID: Alarm] = [:]
    var reviewAt = Moment(microseconds: .min)
    /// Lines with an alarm in its off-delay, and when to check them next.
    var closing: Set<AlertLine> = []
    var closingAt = Instant.distantFuture

    // Store polls
    var isLooking = false
    /// Whether a poll has succeeded or failed since this node became the sender. Nothing is reported before that.
    var hasPolled = false
    var lookAt = Moment(microseconds: .min)
    var mutesAt = Moment(microseconds: .min)
    var followFrom = 0
    /// Whether a full poll has succeeded since this node became the sender.
    var hasRestored = false
    /// The start of the current run of successful polls; nil after a failure.
    var answersSince: Moment?

    /// - Parameter seed: the random seed for this process run; different on every node.
    package init(settings: AlertSettings, seed: UInt64) {
        self.settings = settings
        outbox = Outbox(settings, seed: seed)
    }

    package var limits: AlertLimits { settings.limits }
    var hasTargets: Bool { !settings.targets.isEmpty }

    /// The number of pending deliveries known to this node.
    package var pendingCount: Int { outbox.count }
    /// What has become of a message so far.
    package func message(_ key: AlertDelivery.Key) -> AlertDelivery? { outbox.conversations.message(key) }
    /// The number of tracked episodes.
    package var knownCount: Int { entriesCount }
    /// When the next held episode and the next end are due, for drivers that do not tick continuously.
    package var heldUntil: Moment? { held.first?.until }
    package var endsAt: Instant { closingAt }
    /// Whether the core has not seen this episode yet.
    package func isNew(_ episode: AnomalyEpisode) -> Bool {
        lines[AlertLine(episode)]?.contains { $0.isSame(episode) } != true
    }

    /// Whether all alarms are muted for good, or there are receivers and all of them have failed for some time.
    package func reachesNobody(now: Moment) -> Bool {
        pauses.muteAllForGood
            || hasTargets
                && settings.targets.allSatisfy {
                    outbox.lanes[$0.id]?.hasFailed(for: limits.receiverPatience, at: now) == true
                }
    }

    /// The devices with an open alarm.
    package var alarmedDevices: Set<DeviceID> {
        Set(lines.lazy.filter { $0.key.kind.isOfDevice && $0.value.contains { !$0.isOver } }.map(\.key.series.device))
            .union(fleets.values.filter { !$0.isOver }.flatMap(\.alert.members.keys))
    }

    /// - Parameters:
    ///   - now: monotonic time, for timers.
    ///   - time: wall-clock time, for stored timestamps.
    package mutating func handle(_ event: Event, now: Moment, at time: Instant) -> [Effect] {
        var step = Step(moment: now, time: time)
        if !event.isAnswer { outbox.discardRankings() }
        switch event {
        case .tick: break
        case .sending(let isSender): send(isSender, &step)
        case .receivers(let audience): take(audience, &step)
        case .heard(let episodes):
            guard isSender else { break }
            for episode in episodes { hearLive(episode, &step) }
        case .turned(let turns): for turn in turns where isSender { take(turn: turn, &step) }
        case .examined(let health):
            let reports = TroubleReports(health, outbox, settings, step)
            take(reports, &step)
            causes = entries(of: .system).map(\.alert) + reports.suspicions(at: time)
        case .foreseen(let forecasts, let isWhole): take(ForecastSource(forecasts, isWhole: isWhole), &step)
        case .compared(let alarms, let kind): take(PeerSource(alarms, of: kind), &step)
        case .composed(let deliveries): for one in deliveries { outbox.add(composed: one, &step) }
        case .looked(let look): take(look, &step)
        case .recalled(let look): if isSender { recall(look, &step) }
        case .lookFailed(let activeDevices): missLook(activeDevices, &step)
        case .recorded(let number, let fresh): if outbox.noteRecorded(number, fresh, at: now) { lookAt = now }
        case .recordFailed(let number): outbox.writes.fail(number, limits, at: now)
        case .posted(let key, let answer): outbox.note(answer, to: key, &step)
        }
        if isSender {
            if hasPolled {
                formFleets(&step)
                releaseHeld(&step)
                releaseEnds(&step)
                moveFleets(&step)
                // Members that outlast their incident get their rows in the same write as its end.
                releaseHeld(&step)
                review(&step)
            }
            look(&step)
        }
        outbox.writes.start(limits, &step)
        for target in outbox.targets where !outbox.isEmpty {
            if target.forgets, !settings.removed.contains(target) { repeatAlarms(to: target, &step) }
            outbox.post(to: target, &step)
        }
        return step.effects
    }

    mutating func write(_ alert: Alert) { outbox.writes.add(alert, limits) }

    /// A new receiver hears of the active alarms with the next review, after a poll has shown what it has heard before.
    private mutating func take(_ audience: Audience, _ step: inout Step) {
        let isAdded = audience.targets.contains { new in !settings.targets.contains { $0.id == new.id } }
        settings.audience = audience
        if isAdded { (lookAt, reviewAt) = (step.moment, step.moment.advanced(byMicroseconds: limits.reviewEvery)) }
    }

    private mutating func send(_ isSender: Bool, _ step: inout Step) {
        guard isSender != self.isSender else { return }
        self.isSender = isSender
        sendingSince = step.time
        (lines, deviceLines) = ([:], [:])
        entriesCount = 0
        held = []
        closing = []
        fleets = Incidents()
        (reportedLines, endings, newest, causes) = ([:], [:], [:], [])
        taken = [:]
        hasRestored = false
        hasPolled = false
        answersSince = nil
        lookAt = step.moment
        mutesAt = step.moment
        outbox.send(since: isSender ? step.time : nil)
    }
}

/// The time and accumulated effects of one `handle` call.
struct Step {
    let moment: Moment
    let time: Instant
    var effects: [AlertCore.Effect] = []
    /// The messages noted so far, without their targets.
    var told: Set<AlertDelivery.Key> = []
    /// See `DeliveryPlan.reminded`.
    var reminded: Set<String> = []
}
