import Formats
import Ports
import Telemetry

@testable import Modbus

/// One seed's machines and faults. It follows their values from the bytes on the line to the series, number and time that
/// the log would get. Times are in microseconds.
final class SimulatedPlant {
    /// A value of a machine, which is a function of the time.
    private struct Point {
        enum Kind: CaseIterable { case plain, zero, scaled, state, coil }

        let kind: Kind
        let period: Int64
        let key: UInt64
        let drifts: Bool

        func number(at time: Int64) -> UInt32 {
            if drifts, kind == .plain || kind == .scaled {
                return UInt32(key % 20_000) + UInt32(time / 10_000 % 40_000)
            }
            let drawn = UInt32(SeededGenerator.mixed(key &+ UInt64(time / period)) % 60_000)
            return switch kind {
            case .plain: drawn
            case .zero: drawn % 5 == 0 ? drawn : 0
            case .scaled: drawn % 10 == 0 ? 0x8000_0000 : drawn
            case .state: drawn % 100
            case .coil: drawn & 1
            }
        }

        func truth(at time: Int64) -> String {
            let number = number(at: time)
            if kind == .state { return number == 0 ? "fault" : "code \(number)" }
            return number == 0x8000_0000 ? "no value" : "\(Double(number) / (kind == .scaled ? 10 : 1))"
        }
    }

    /// When a request was sent, truly and by the node's wall clock.
    private typealias Asking = (time: Int64, shown: Int64)

    private static let second: Int64 = 1_000_000

    private(set) var faults: [String] = []
    private(set) var storedCount = 0
    private let blockCount: Int
    private let drifts: Bool
    private let line: SimulatedLine
    private var random: SeededGenerator
    private var points: [Series: Point] = [:]
    private var registers: [Int: (point: Point, shift: Int)] = [:]
    private var faultShare = 0.0
    private var faultKinds: [Int] = []
    private var timeout: Int64 = 0
    private var clockError: Int64 = 1_800_000_000 * second
    private var askings: [Asking] = []
    private let queue = ReadingQueue()
    /// For each sample in the queue, the requests of its round.
    private var queued: [[Asking]] = []
    private var announcements = Announcements()
    private var words: [Series: [Double: String]] = [:]
    private var readAt: [Series: Int64] = [:]
    private var signAt: [DeviceID: Int64] = [:]
    private var runningSince: Int64 = 0

    /// - Parameters:
    ///   - blockCount: How many values lie in neighbouring registers, and so share a request.
    ///   - drifts: Whether measurements rise steadily, so that unequal replies can win a vote. Otherwise they leap.
    init(seed: UInt64, blockCount: Int, drifts: Bool = false) {
        (self.blockCount, self.drifts) = (blockCount, drifts)
        random = SeededGenerator(seed: seed)
        line = SimulatedLine(SimulatedLine.Way.allCases[Int(seed % 4)])
        timeout = pick([300_000, Self.second, 2 * Self.second])
        (line.answerTime, line.pieceMax) = (pick([4_000, 30_000, timeout * 6 / 10]), pick([1, 7, 256, 256]))
        (line.echoes, line.hasStrayBytes, line.ignoresBadAddresses) = (happens(0.3), happens(0.2), happens(0.25))
        (faultShare, faultKinds) = (
            pick([0.03, 0.1, 0.3, 0.6]), (0..<pick([1, 2, 4, 12])).map { _ in random.draw(below: 11) }
        )
        line.fate = { [unowned self] _ in nextFate() }
        line.word = { [unowned self] unit, table, address in
            registers[Self.key(unit, table, address)].map {
                UInt16(truncatingIfNeeded: $0.point.number(at: line.time) >> $0.shift)
            }
        }
    }

    private static func key(_ unit: Int, _ table: Register.Table, _ address: Int) -> Int {
        (8 * unit + table.rawValue) << 16 + address
    }

    private func pick<Value>(_ values: [Value]) -> Value { values[random.draw(below: values.count)] }
    private func happens(_ share: Double) -> Bool { random.drawUnit() < share }
    private func span(upTo most: Int64) -> Int64 { Int64(random.drawUnit() * Double(most)) }

    private func makeLink() throws -> Link {
        var rows = ["address,timeout,every,device_id,unit_id,type,register,format,scale,states,gap_max"]
        for unit in 1...pick([1, 1, 2, 3]) {
            let head = "\(line.way.address),\(timeout / 1_000)ms,\(pick([1, 2, 10]))s,d\(unit),\(unit)"
            let kinds = (0..<pick([1, 2, 3])).map { _ in pick(Point.Kind.allCases) }
            for place in 0..<pick([1, 2, 3, 4]) {
                let kind = pick(kinds)
                let (table, start) = (kind == .coil ? Register.Table.coil : .holding, 768 + 50 * place)
                // The echo of a request for these 17 coils is a valid answer.
                for offset in 0..<(kind == .coil ? 17 : blockCount) {
                    let point = Point(
                        kind: kind, period: pick([1_000, 7 * Self.second, .max]), key: random.next(), drifts: drifts)
                    let (address, more) = (
                        start + (kind == .scaled ? 2 * offset : offset),
                        kind == .scaled ? "i32,0.1," : kind == .state ? ",,0=fault" : ",,"
                    )
                    let shifts: [Int] = kind == .scaled ? [16, 0] : [0]
                    for (index, shift) in shifts.enumerated() {
                        registers[Self.key(unit, table, address + index)] = (point, shift)
                    }
                    guard kind != .coil || offset % 16 == 0 else { continue }
                    points[Series(device: DeviceID(unchecked: "d\(unit)"), metric: Metric(unchecked: "v\(address)"))] =
                        point
                    rows.append("\(head),v\(address),\(table):\(address),\(more),16")
                }
            }
        }
        return try links(rows.joined(separator: "\n"))[0]
    }

    /// Each request draws anew, so the faults of a seed meet in any order.
    private func nextFate() -> SimulatedLine.Fate {
        if happens(faultShare / 10) { clockError += span(upTo: 7_200 * Self.second) - 3_600 * Self.second }
        askings.append((line.time, line.time + clockError))
        if happens(0.1) || faultShare == 0 { line.catchUp() }
        guard happens(faultShare) else { return .answered }
        let fates: [SimulatedLine.Fate] = [
            .lost, .damaged, .repeated, .busy, .hungUp, .kept, .stalled(span(upTo: 4 * timeout)),
            .stalled(span(upTo: 60 * Self.second)), .overtaken(span(upTo: 5 * Self.second)),
            .givenUp(span(upTo: 4 * timeout)), .frozen(span(upTo: 40 * Self.second)),
        ]
        let fate = fates[pick(faultKinds)]
        if case .frozen(let length) = fate { runningSince = line.time + length }
        return fate
    }

    /// Three minutes of faults. Afterwards every value must be read again.
    func run() throws {
        let link = try makeLink()
        var reader = SimulatedReader(link, on: line)
        let restartShare = pick([0, 0.01, 0.05])
        while line.time < 180 * Self.second {
            step(&reader, link)
            guard happens(restartShare) else { continue }
            line.time += span(upTo: pick([100_000, 5 * Self.second]))
            (reader, askings, runningSince) = (SimulatedReader(link, on: line), [], line.time)
        }
        faultShare = 0
        let calmAt = line.lastAnswerAt
        var isRead: Bool { points.keys.allSatisfy { readAt[$0, default: 0] > calmAt } }
        while !isRead, line.time < calmAt + 400 * Self.second { step(&reader, link) }
        if !isRead { faults.append("some values are not read again") }
        store()
    }

    private func step(_ reader: inout SimulatedReader, _ link: Link) {
        guard let round = reader.step(wallClock: { Instant(microseconds: line.time + clockError) }) else { return }
        let device = link.units[round.unit].device
        let values = round.values(of: link.units[round.unit])
        for sample in values.samples { readAt[sample.series] = line.time }
        for entry in values.unstored.entries {
            if entry.outcome == .unread {
                signAt[device] = line.time
            } else {
                readAt[Series(device: device, metric: Metric(unchecked: entry.field))] = line.time
            }
        }
        for series in points.keys {
            let last = max(readAt[series, default: 0], signAt[series.device, default: 0], runningSince)
            if line.time - last > 90 * Self.second {
                faults.append("\(series) is missing without a sign at \(line.time)")
            }
        }
        queued += Array(repeating: exchange(&askings, with: []), count: values.samples.count)
        queue.add(values)
        if happens(0.1) { store() }
    }

    /// A value must have been true during its own round, and bear the time that the node's clock showed then.
    private func store() {
        let samples = queue.take().samples
        if samples.count != queued.count { faults.append("the queue has lost readings") }
        for (sample, askings) in zip(samples, exchange(&queued, with: [])) {
            let (placement, entries) = announcements.place(sample, NameCatalogue(), exists: { _ in true })
            guard placement.isStored else {
                if sample.word?.hasPrefix("code") != true { faults.append("\(sample) is dropped") }
                continue
            }
            announcements.announce(entries)
            for entry in entries {
                if case .state(_, let number) = entry.field {
                    words[placement.series, default: [:]][Double(number)] = entry.value
                }
            }
            let stored = words[placement.series]?[placement.value] ?? "\(placement.value)"
            let isTrue = askings.contains {
                points[placement.series]?.truth(at: $0.time) == stored
                    && abs((sample.time?.microseconds ?? 0) - $0.shown) <= 10 * Self.second + 2 * timeout
            }
            storedCount += 1
            if !isTrue { faults.append("\(placement.series) is wrongly \(stored) at \(askings.map(\.time))") }
        }
    }
}
