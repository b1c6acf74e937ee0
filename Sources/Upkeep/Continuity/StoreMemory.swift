import Core
package import Ports
package import Telemetry

/// A step back of the store that a person has yet to hear of.
package struct StepBack: Hashable, Sendable {
    /// The store has all that was written until then. It is `epoch` if the store has no mark of this node.
    package var from: Instant
    /// When the node noticed the step.
    package var to: Instant
    /// The readings that the node's log could not replace.
    package var lost: UInt64

    /// The subjects hold the minute, so a later step gets an alarm of its own.
    package func troubles(of node: String, clock: LocalClock) -> [Trouble] {
        let end = clock.minute(of: to.advanced(byMicroseconds: 60_000_000))
        let start = from == .epoch ? "the time of that state" : clock.minute(of: from)
        let step = Trouble(
            .store, of: "\(Trouble.loss) \(end)", .high,
            "The store has gone back to an earlier state, as after a failover or a restored backup. "
                + "Names, notes, changes of limits and other settings, and seen marks on alarms may be gone if they were "
                + "made between \(start) and \(end): check them and enter them again. "
                + "The nodes repeat deletions and store the readings in their logs again; a stopped node does so when it starts. "
                + "Mark this alarm as seen to end it")
        let loss = Trouble(
            .store, of: "\(Trouble.loss) \(Trouble.subject(naming: node + " " + end))", .high,
            "The ingest log no longer holds \(lost) readings that node \(node) stored between \(start) and \(end), and "
                + "the store has lost them. Import them again if their source still has them. "
                + "Mark this alarm as seen to end it")
        return lost > 0 ? [step, loss] : [step]
    }
}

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
        untold = StepBack(
            from: min(mark?.time ?? .epoch, untold?.from ?? time), to: time, lost: (untold?.lost ?? 0) &+ missing)
        return .steppedBack
    }

    package func encode(into writer: inout ByteWriter) {
        for number in [flock.high, flock.low, sight.log.high, sight.log.low, sight.position.readings, lost] {
            writer.write(number)
        }
        writer.write(string: sight.node)
        writer.write(sight.count)
        trail.encode(into: &writer)
        writer.writeVarint(untold == nil ? 0 : 1)
        guard let untold else { return }
        for time in [untold.from, untold.to] { writer.write(time.microseconds) }
        writer.write(untold.lost)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        flock = try FlockID(high: reader.readUInt64(), low: reader.readUInt64())
        sight.log = try LogID(high: reader.readUInt64(), low: reader.readUInt64())
        (sight.position, lost) = try (LogPosition(reader.readUInt64()), reader.readUInt64())
        sight.node = try reader.readString("node", utf8CountMax: reader.remaining)
        sight.count = try reader.readInt64()
        trail = try LogTrail(decoding: &reader)
        guard try reader.readVarint() > 0 else { return }
        untold = try StepBack(
            from: Instant(microseconds: reader.readInt64()), to: Instant(microseconds: reader.readInt64()),
            lost: reader.readUInt64())
    }
}
