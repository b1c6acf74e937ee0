import Ports
package import Telemetry

/// Accepts client batches into the log using group commit.
extension IngestCore {
    mutating func offer(_ offer: Offer, _ now: Moment, _ effects: inout [Effect]) {
        if let failure { return effects.append(.refuse([offer.request], .logFailed(failure))) }
        if isDraining, offer.verdicts == nil { return effects.append(.refuse([offer.request], .draining)) }
        if copying.policy == .two, lacksCopy(now: now) {
            return effects.append(.refuse([offer.request], .noCopy(retryAfterSeconds: limits.busyRetryAfterSeconds)))
        }
        if HistoryLine.paces(offer) {
            if history.hold(offer, limits, now) { return }
        } else if waiting.isEmpty || (waitingReadings + offer.batch.count <= limits.waitingReadingsMax && !isBusy(now))
        {
            // An empty queue accepts any batch, so that one larger than the limit is not refused forever.
            return enqueue(offer, now)
        }
        effects.append(.refuse([offer.request], .overloaded(retryAfterSeconds: limits.busyRetryAfterSeconds)))
    }

    private mutating func enqueue(_ offer: Offer, _ now: Moment) {
        waiting.append(offer)
        waitingSince.append(now)
        waitingReadings += offer.batch.count
    }

    /// The moment from which the append queue counts as overloaded unless it drains first, or nil if it has no backlog.
    /// Lets the caller refuse a request before reading its body.
    package var busyFrom: Moment? {
        guard !waiting.isEmpty, !isDraining, let standingSince else { return nil }
        let isLong = waiting.count >= limits.overloadRequestsMax && waitingReadings >= limits.overloadReadingsMax
        let wasOverloaded = overloadedAt.map { standingSince < $0.advanced(byMicroseconds: limits.overloadRemembered) }
        return standingSince.advanced(byMicroseconds: isLong && wasOverloaded == true ? 0 : limits.standingTimeMax)
    }

    private func isBusy(_ now: Moment) -> Bool { busyFrom.map { $0 <= now } ?? false }

    /// Starts the next append if none is in flight. It holds as many whole requests as fit in a group, plus the
    /// verdicts received since the last append.
    mutating func appendNext(_ now: Moment, _ effects: inout [Effect]) {
        if isBusy(now) { overloadedAt = now }
        guard append == nil, failure == nil, !phase.isRetired else { return }
        for offer in history.admit(behind: waiting, limits, now) { enqueue(offer, now) }
        let offers = verdictsAlone ? [] : takeOffers()
        standingSince = phase == .running ? waitingSince.first : nil
        guard !offers.isEmpty || (!verdictRecords.isEmpty && now >= verdictsHeldUntil) else { return }
        var readings: [Offer.Piece] = []
        var next = end
        for offer in offers {
            offer.cut(limits.recordReadingsMax, at: next, into: &readings)
            next = next + offer.batch.count
        }
        appendsCount += 1
        let started = Append(
            number: AppendNumber(appendsCount), requests: offers.map(\.request), readings: readings,
            verdicts: verdictRecords, end: next)
        verdictRecords.removeAll(keepingCapacity: true)
        append = started
        effects.append(.append(started.number, started.records))
    }

    private mutating func takeOffers() -> [Offer] {
        // One slow owner keeps all later entries in memory, even scored ones, so the window size limits intake too.
        guard phase == .running, unscoredReadings < limits.scoringReadingsMax,
            window.readingsCount < limits.scoringReadingsMax + limits.storingReadingsMax
        else { return [] }
        // Taking only what there is room for lets the queue advance after each call instead of in long steps.
        let most = min(limits.appendReadingsMax, limits.scoringReadingsMax - unscoredReadings)
        var count = 0
        var readings = 0
        while count < waiting.count, count == 0 || readings + waiting[count].batch.count <= most {
            readings += waiting[count].batch.count
            count += 1
        }
        defer {
            waiting.removeFirst(count)
            waitingSince.removeFirst(count)
        }
        waitingReadings -= readings
        return Array(waiting[..<count])
    }

    mutating func appended(_ number: AppendNumber, _ now: Moment, _ effects: inout [Effect]) {
        written(number, now)
        guard let done = append, done.number == number else { return }
        append = nil
        end = max(end, done.end)  // the claim may have proven a later end meanwhile
        (verdictsAlone, verdictFailures) = (false, 0)
        markLogged(done.verdicts)
        // A keeper may have stored them already.
        for piece in done.readings where piece.position + piece.batch.count > stored {
            enter(piece.entry(since: now), now)
            if let verdicts = piece.verdicts { verdictRecords.append(.verdicts(piece.position, verdicts)) }
        }
        guard !done.requests.isEmpty else { return }
        let count = done.readings.reduce(0) { $0 + $1.batch.count }
        copying.held.append(HeldRequests(requests: done.requests, readingsCount: count, since: now, end: done.end))
    }

    mutating func appendFailed(_ number: AppendNumber, _ cause: AppendFailure, _ now: Moment, _ effects: inout [Effect])
    {
        guard let lost = append, lost.number == number else { return }
        append = nil
        switch cause {
        case .full, .diskFull, .busy:
            // Verdicts may exceed the log's size limit but readings may not, so retry the verdicts alone: immediately
            // if the failed group held readings, otherwise after a delay.
            verdictRecords = lost.verdicts + verdictRecords
            verdictsAlone = !lost.requests.isEmpty && !lost.verdicts.isEmpty
            if lost.requests.isEmpty {
                verdictsHeldUntil = now.advanced(byMicroseconds: limits.verdictRetry)
                verdictFailures += 1
            }
            refuse(lost.requests, cause.refusal(limits), &effects)
        case .refused:
            verdictsAlone = !lost.requests.isEmpty && !lost.verdicts.isEmpty
            if verdictsAlone { verdictRecords = lost.verdicts + verdictRecords } else { markLogged(lost.verdicts) }
            refuse(lost.requests, cause.refusal(limits), &effects)
        case .failed(let message):
            refuse(lost.requests, cause.refusal(limits), &effects)
            closeLog(message, &effects)
        }
    }

    /// Closes the log permanently. After one disk failure, a successful sync cannot be trusted.
    mutating func closeLog(_ message: String, _ effects: inout [Effect]) {
        failure = message
        refuseWaiting(.logFailed(message), &effects)
    }

    mutating func refuseWaiting(_ error: AcceptError, _ effects: inout [Effect]) {
        refuse((waiting + history.takeOffers()).map(\.request), error, &effects)
        waiting.removeAll()
        waitingSince.removeAll()
        waitingReadings = 0
    }

    private func refuse(_ requests: [RequestID], _ error: AcceptError, _ effects: inout [Effect]) {
        if !requests.isEmpty { effects.append(.refuse(requests, error)) }
    }

    /// Marks the entries covered by the verdict records. Some may already be stored or in a pending commit.
    private mutating func markLogged(_ records: [LogRecord]) {
        for record in records {
            let covered = record.position..<record.end
            for index in committing.indices where covered.contains(committing[index].position) {
                committing[index].isLogged = true
            }
            var index = window.firstIndex(atOrAfter: covered.lowerBound)
            while index < window.count, window[index].position < covered.upperBound {
                window.modify(at: index) { $0.isLogged = true }
                index += 1
            }
        }
    }
}

extension IngestCore.AppendFailure {
    /// The error returned to clients whose append failed for this reason.
    func refusal(_ limits: IngestLimits) -> AcceptError {
        switch self {
        case .full: .logFull(retryAfterSeconds: limits.fullRetryAfterSeconds)
        case .diskFull: .diskFull(retryAfterSeconds: limits.fullRetryAfterSeconds)
        case .busy: .overloaded(retryAfterSeconds: limits.busyRetryAfterSeconds)
        case .refused(let message): .unfit(message)
        case .failed(let message): .logFailed(message)
        }
    }
}
