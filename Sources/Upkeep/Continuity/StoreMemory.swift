import Core
package import Ports
package import Telemetry

/// What a node keeps in its data folder in order to recognise its store.
package struct StoreMemory: Hashable, Sendable {
    private static let noFlock = FlockID(high: 0, low: 0)

    private var flock = noFlock
    package internal(set) var sight = StoreSight()
    var trail = LogTrail()
    private(set) var lost: UInt64 = 0
    var untold: StepBack?

    enum Finding { case continued, steppedBack, replaced }

    init() {}

    /// - Parameters:
    ///   - seen: the sight before `view` was read.
    ///   - log: the log at that moment.
    mutating func judge(
        _ view: StoreView, seen: StoreSight, log: IngestCore.OpenLog, at time: Instant
    ) -> Finding {
        let missing = trail.settle(log, with: view.positions)
        guard [Self.noFlock, view.flock].contains(exchange(&flock, with: view.flock)) else {
            (lost, untold) = (0, nil)
            return .replaced
        }
        let mark = view.marks[seen.node]
        lost = max(lost, mark?.lost ?? 0) &+ missing
        guard missing > 0 || !seen.isContinued(by: view) else { return .continued }
        noteStep(after: mark?.time ?? .epoch, at: time)
        untold?.lost &+= missing
        return .steppedBack
    }

    /// - Parameter last: a time before the step. If it is well after the untold step, this is another one.
    mutating func noteStep(after last: Instant, at time: Instant) {
        var step = untold ?? StepBack(after: last, noticed: time)
        if last.microseconds(since: step.to) > StepAlarm.patience
            || time.microseconds(since: step.to) > StepAlarm.sameWithin
        {
            (step.after, step.noticed) = (max(last, step.to), time)
        }
        (step.from, step.to) = (min(step.from, last), time)
        untold = step
    }

    package func encode(into writer: inout ByteWriter) {
        for number in [flock.high, flock.low, sight.log.high, sight.log.low, sight.position.readings, lost] {
            writer.write(number)
        }
        writer.write(string: sight.node)
        writer.write(sight.count)
        trail.encode(into: &writer)
        writer.writeVarint(untold == nil ? 0 : 1)
        untold?.encode(into: &writer)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        flock = try FlockID(high: reader.readUInt64(), low: reader.readUInt64())
        sight.log = try LogID(high: reader.readUInt64(), low: reader.readUInt64())
        (sight.position, lost) = try (LogPosition(reader.readUInt64()), reader.readUInt64())
        sight.node = try reader.readString("node", utf8CountMax: reader.remaining)
        sight.count = try reader.readInt64()
        trail = try LogTrail(decoding: &reader)
        guard try reader.readVarint() > 0 else { return }
        untold = try StepBack(decoding: &reader)
    }
}
