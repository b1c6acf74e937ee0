import Formats
import Ports
import Telemetry

/// Gives times to one edge node's readings, and finds what each message shows about the readings before it.
struct SparkplugTimeline: Sendable {
    var clock = SparkplugClock()
    var unproven = SparkplugUnproven()
    var credit = SparkplugCredit()
    var unsaved = SparkplugUnsaved()
    var interruption = SparkplugInterruption()
    private var unchecked = SparkplugUncheckedTimes()
    /// Whether the last message was stamped before the one before it. It may be a straggler that fits `seq` by chance.
    private var mayBeStraggler = false
    /// Whether data of this session has come without `seq`. That of other messages would not show the loss of such data.
    private var lacksSeq = false

    init() {}

    var lastTime: Instant? { clock.earliest ?? clock.last.map(clock.corrected) }

    /// Call this before a message whose `seq` fits after an interruption. If a missed birth can have started `seq` again,
    /// the message proves no reading before it.
    /// - Returns: Whether a birth can have been missed.
    mutating func checkForMissedBirth(
        before message: SparkplugMessage, sentAt time: Instant, _ order: SparkplugOrder, among devices: SparkplugDevices
    ) -> Bool {
        let isQueued = clock.isMeasured && message.hasBeenQueued(since: time)
        let pause = clock.isMeasured ? lastTime.map { time.microseconds(since: $0) } : nil
        guard let room = interruption.room(queuedAt: isQueued ? time : nil, after: pause) else { return false }
        guard order.isCounting, let seq = message.payload.seq else { return true }
        // The births of a new session come at once, so only its other messages take time.
        let needed = (seq == 0 ? SparkplugOrder.cycle : Int(seq)) - max(devices.count, unsaved.seen.count + 1)
        guard needed <= room || order.mayHaveSent(needed, by: time) else { return false }
        if !(0...SparkplugUnsaved.spanMin).contains(pause ?? .max) { unproven.doubtAll(unlessReborn: true) }
        return true
    }

    /// Call this before a message that may follow a missed birth.
    /// - Returns: Whether the reader may go on using the aliases and values.
    mutating func giveCredit(to devices: SparkplugDevices, at time: Instant, in session: SparkplugSession?) -> Bool {
        var unheard = SparkplugRun(at: time)
        if let lastTime { unheard.join(SparkplugRun(at: min(lastTime, time))) }
        return credit.give(to: devices, unheard: unheard, session: session?.number)
    }

    /// If an edge node has sent only births and the answer to a check is lost, the next `seq` fits again.
    private mutating func checkForMissedAnswer(before message: SparkplugMessage, among devices: SparkplugDevices) {
        guard unproven.isBeingChecked, message.payload.seq == UInt8(truncatingIfNeeded: devices.count),
            unproven.wait(at: message.receivedAt) >= SparkplugUnproven.waitMax
        else { return }
        _ = giveCredit(to: devices, at: message.receivedAt, in: nil)
    }

    private mutating func checkSeq(of message: SparkplugMessage, in order: SparkplugOrder, _ news: inout SparkplugNews)
    {
        let (hasSeq, wasCounted) = (message.payload.seq != nil, unproven.isCounted)
        lacksSeq = !message.beginsSession && (lacksSeq || !hasSeq && message.topic.kind == .data)
        unproven.isCounted = message.beginsSession || order.isCounting && hasSeq && !lacksSeq
        // The first message that a reader hears cannot count yet.
        if !wasCounted, !unproven.isCounted { news.warn(.uncounted, of: [message.device]) }
    }

    /// Call this for the edge node's birth or death.
    mutating func endSession(with message: SparkplugMessage) {
        unproven.endSession(isReborn: message.beginsSession)
        // An absence just before the message explains any `bdSeq`.
        credit.endSession(with: interruption.isOpen ? nil : message)
    }

    /// Call this when messages may be lost, for whatever reason.
    mutating func noteLoss() {
        clock.missMessages()
        unproven.doubtAll(unlessReborn: true)
        credit.endSession(with: nil)
    }

    /// Call this for the messages in the order of `seq`.
    /// - Returns: When the message was sent; nil if that cannot be known.
    mutating func date(
        _ message: SparkplugMessage, in order: SparkplugOrder, among devices: SparkplugDevices,
        _ news: inout SparkplugNews
    ) -> Instant? {
        checkSeq(of: message, in: order, &news)
        checkForMissedAnswer(before: message, among: devices)
        let (id, former, time) = (message.device, clock, message.isPresent ? clock.time(of: message) : nil)
        mayBeStraggler = false
        if message.topic.kind == .data { unproven.noteChange(of: id) }
        if message.isPresent, let sent = message.sent {
            mayBeStraggler = message.payload.time != nil && sent < former.last ?? sent
            let (since, isNewDoubt) = clock.lastSureTime(after: former)
            let limit = since?.advanced(byMicroseconds: SparkplugClock.tolerance) ?? .distantPast
            let outdated = (isNewDoubt ? Array(devices.keys) : [id]).filter { devices[$0]?.newest ?? limit > limit }
            news.warn(.late, of: outdated, after: since)
            // A stamp that is good enough for the change also shows until when the old values held.
            let stamp = former.corrected(sent)
            let held = time == stamp ? stamp.advanced(byMicroseconds: SparkplugClock.tolerance) : limit
            // A long delay can hide that the clock has gone forward, so its stamps prove no repetition.
            let isDelayed =
                clock.isCatchingUp && message.receivedAt.microseconds(since: stamp) > SparkplugClock.doubtMax
            unproven.doubt(id, after: isDelayed ? .distantPast : held)
            if let since, !isDelayed { unproven.prove(until: since) }
            unchecked.check(
                message, at: time, clock.finding(after: former), of: devices.keys, withValues: unsaved.seen, &news)
            unchecked.checkRecent(
                message, at: time, by: clock, after: former, of: devices.keys, withValues: unsaved.seen)
            unchecked.checkDelay(at: message.receivedAt, by: clock, after: former, among: devices)
        } else if let time {
            unproven.prove(until: time)
        }
        if clock.isSuspect { news.warn(.clock, of: former.isSuspect ? [id] : devices.keys + [id]) }
        return time
    }

    /// Call this for the message that was dated last.
    mutating func mayHaveLostSuccessors(of message: SparkplugMessage, at time: Instant?) -> Bool {
        // A birth after the queue is likely the answer to a request, so its old stamp points to a changed clock.
        let isAnswer = message.beginsSession && message.backlog == nil
        let stamp = message.isPresent && !clock.hasChanged && !isAnswer ? message.sent.map(clock.corrected) : nil
        return interruption.mayHideSuccessors(of: message, sentAt: time ?? stamp)
    }

    /// Has the device read the message that was dated last.
    mutating func read(
        _ message: SparkplugMessage, at time: Instant?, for device: inout SparkplugDevice,
        into values: inout PayloadValues, _ now: Moment
    ) {
        let start = values.samples.count
        device.read(message, at: time, by: clock, into: &values, now)
        unchecked.checkDelay(of: values.samples[start...])
        if message.topic.kind == .birth {
            if let time { unproven.noteBirth(of: device, at: time) }
            if let since = unsaved.absence.stored { credit.keepForfeit(of: device.id, since: since) }
            credit.note(birth: message, at: time, of: device)
        } else {
            credit.note(data: message, readBy: device.birth, as: values.samples[start...])
        }
        unproven.noteValues(of: device, at: message.receivedAt, now)
        if device.hasMetrics || device.lacksBirth { unsaved.meet(device.id) }
        guard mayBeStraggler else { return }
        for time in Set(values.samples[start...].compactMap(\.time)).sorted() {
            unproven.add(SparkplugRun(at: time), of: device.id, digest: nil)
        }
    }

    /// Reads a message again, because its first copy may not have reached the log.
    mutating func read(
        copy message: SparkplugMessage, at time: Instant, by birth: SparkplugBirth, into values: inout PayloadValues,
        _ now: Moment
    ) {
        var device = SparkplugDevice(message.device, birth: birth)
        let start = values.samples.count
        device.read(message, at: time, by: clock, into: &values, now)
        // A repetition may have moved the first copy's readings to other times.
        for time in values.samples[start...].compactMap(\.time) { credit.note(SparkplugRun(at: time), of: device.id) }
    }

    /// Call this when `seq` shows that messages are lost.
    /// - Parameter isSingle: Whether only one is. It cannot have changed a value and changed it back.
    mutating func noteGap(isSingle: Bool) {
        unproven.noteChange(of: nil)
        unproven.doubtAll(unlessReborn: isSingle)
    }

    /// Takes the repetitions that are due. The parameters are those of `SparkplugDevice.repetitions`.
    /// - Returns: Whether any is unproven.
    mutating func repeatValues(
        of devices: inout SparkplugDevices, proven: Instant?, present: Instant?, isConfirmed: Bool,
        into values: inout PayloadValues, _ now: Moment
    ) -> Bool {
        var isUnproven = false
        for id in Array(devices.keys) where values.samples.count < PayloadValues.samplesMax {
            guard var device = devices.removeValue(forKey: id) else { continue }
            let mayPresume = unsaved.isOnRecord(id)
            let samples = device.repetitions(
                proven: proven, present: mayPresume || proven == nil ? present : nil,
                isConfirmed: isConfirmed && (mayPresume || proven != nil), now)
            devices[id] = device
            values.samples += samples
            var times = Set(samples.lazy.filter { $0.series.metric != SparkplugDevice.lifeMetric }.compactMap(\.time))
            for time in times { credit.note(SparkplugRun(at: time), of: id) }
            if let proven, !mayBeStraggler, times.remove(proven) != nil, !unproven.isCounted {
                unproven.add(uncounted: proven, of: id)
                isUnproven = true
            }
            for time in times.sorted() {
                unproven.add(SparkplugRun(at: time), of: id, digest: device.valuesDigest)
            }
            if !times.isEmpty { isUnproven = true }
        }
        return isUnproven
    }

    /// Until the next save, the store may not show that anyone has read on, under new credit or old.
    mutating func noteAbsence(until end: Instant) {
        if unsaved.absence.stored == nil { credit.markSaved() }
        unsaved.noteAbsence(until: end)
    }

    /// A reader that has crashed may have stored readings after its last saved state.
    /// - Returns: The devices that have gone, but may have come back to that reader.
    mutating func resume(_ listening: SparkplugListening, with devices: SparkplugDevices) -> Set<DeviceID> {
        // The crashed reader may have used the aliases after its own absence, and not have saved that.
        if unsaved.isPending, interruption.isOpen { _ = giveCredit(to: devices, at: listening.connectedAt, in: nil) }
        if let absence = listening.interruption { interruption.note(absence, isCrash: unsaved.isPending) }
        let gone = unsaved.isPending ? unsaved.seen.subtracting(devices.keys) : []
        if !devices.isEmpty || !gone.isEmpty {
            unchecked.include(from: clock.earliest, to: listening.interruption?.end, of: devices.keys)
        }
        if let start = unsaved.formerSavedAt {
            credit.noteCrash(from: start, to: listening.connectedAt, among: devices)
        }
        noteAbsence(until: listening.connectedAt)
        let known = devices.withMetrics
        if let run = unsaved.resume(at: listening.connectedAt, sureAt: clock.earliest, known: known) {
            for id in known {
                unproven.add(run, of: id, digest: devices[id]?.valuesDigest)
            }
        }
        return gone
    }

    // MARK: In the journal

    var hasCorrections: Bool { unproven.hasDoubts || unchecked.hasNotes || credit.hasCorrections }

    /// Whether the next reader could neither load nor infer the credit.
    var hasUnsavedCredit: Bool { unsaved.absence.stored != nil && !credit.isEmpty }

    mutating func collect(into corrections: inout [SparkplugCorrection], limit: Int, _ now: Moment) {
        unproven.collect(into: &corrections, limit: limit, now)
        unchecked.collect(into: &corrections, limit: limit)
        credit.collect(into: &corrections, limit: limit)
    }

    mutating func settle(_ correction: SparkplugCorrection) {
        credit.settle(correction)
        switch correction.kind {
        case .strike, .unconfirmed: unproven.settle(correction)
        case .disputed, .unverified: break
        case .shifted: unchecked.settle(correction)
        }
    }

    // MARK: In the store

    mutating func endSave() {
        unsaved.endSave()
        if unsaved.absence.stored == nil { credit.dropForfeits() }
    }

    var tree: JSONTree {
        [
            "clock": clock.tree, "unchecked": unchecked.tree, "unproven": unproven.tree, "unsaved": unsaved.tree,
            "interruption": interruption.tree, "credit": credit.tree, "lacksSeq": .boolean(lacksSeq),
        ]
    }

    init(_ tree: JSONTree?) {
        (clock, unchecked) = (SparkplugClock(tree?["clock"]), SparkplugUncheckedTimes(tree?["unchecked"]))
        (unproven, unsaved) = (SparkplugUnproven(tree?["unproven"]), SparkplugUnsaved(tree?["unsaved"]))
        interruption = SparkplugInterruption(tree?["interruption"])
        (credit, lacksSeq) = (SparkplugCredit(tree?["credit"]), tree?["lacksSeq"] == .boolean(true))
    }
}
