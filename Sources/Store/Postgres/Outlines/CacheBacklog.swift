import Telemetry

/// The caches that a node fills in the background. Outlines cost far more than packed days, so they go last.
struct CacheBacklog {
    enum Job: CaseIterable { case outlining, packing }

    private var outlines = OutlineQueue()
    private var days = OutlineQueue(every: PostgresLimits.packedEvery)
    /// Outlining leaves the server to a report until then.
    private var restsUntil = Moment(microseconds: .min)

    subscript(job: Job) -> OutlineQueue {
        get { job == .outlining ? outlines : days }
        _modify { if job == .outlining { yield &outlines } else { yield &days } }
    }

    /// See `OutlineQueue.note`.
    mutating func note(_ stored: [Int64: Int64], late: Set<Int64>, now: Moment) {
        for job in Job.allCases { self[job].note(stored, late: late, now: now) }
    }

    /// Many rows in a report are days that another node has stored, or this one before its start.
    mutating func noteRead(_ rowsCount: Int, of series: Int64, now: Moment) {
        restsUntil = now.advanced(byMicroseconds: PostgresLimits.outliningRest)
        if rowsCount >= PostgresLimits.packedEvery { days.note([series: Int64(rowsCount)], late: [], now: now) }
    }

    mutating func next(of job: Job, now: Moment) -> OutlineQueue.Next? {
        job == .outlining && (now < restsUntil || days.hasDue(now: now)) ? .later : self[job].next(now: now)
    }
}
