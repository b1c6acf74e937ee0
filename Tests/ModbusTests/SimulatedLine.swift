import Telemetry

@testable import Modbus

/// A frame with its CRC-16.
func sealed(_ body: [UInt8]) -> [UInt8] {
    var sum = UInt16.max
    for byte in body {
        sum ^= UInt16(byte)
        var step = 0
        while step < 8 { (sum, step) = (sum >> 1 ^ (sum & 1) * 0xA001, step + 1) }
    }
    return body + [UInt8(sum & 255), UInt8(sum >> 8)]
}

/// Machines behind a line or a gateway, on a virtual clock. It outlasts its readers, and gives the newest one what is
/// left of the former's answers. Times are in microseconds.
final class SimulatedLine: Channel {
    enum Way: CaseIterable {
        case tcp
        /// Puts the newest request's transaction id on every answer.
        case converter
        case rtuOverTCP, serial

        var isRTU: Bool { self == .rtuOverTCP || self == .serial }
        var address: String { self == .serial ? "rtu:///dev/x?baud=115200" : isRTU ? "rtu+tcp://h" : "tcp://h" }
    }

    /// What becomes of one request.
    enum Fate {
        case answered, lost, damaged, repeated, busy
        /// The unit's later answers wait behind this one.
        case stalled(Int64)
        /// They do not.
        case overtaken(Int64)
        /// The gateway gives up, and passes the answer on all the same.
        case givenUp(Int64)
        /// The gateway passes the request on, and closes the connection.
        case hungUp
        /// The gateway keeps this answer until the next request, and stays one behind until `catchUp`.
        case kept
        /// The node stands still with the answer in its buffer.
        case frozen(Int64)
    }

    private struct Parcel {
        let at: Int64
        let body: [UInt8]
        let transaction: [UInt8]
        let connection: Int
        var isDamaged = false
    }

    let way: Way
    var time: Int64 = 0
    var answerTime: Int64 = 20_000
    var echoes = false
    var hasStrayBytes = false
    var ignoresBadAddresses = false
    /// The most bytes that one read gives.
    var pieceMax = 256
    var unitInAnswers: UInt8?
    /// The exception that goes before an answer whose fate is `givenUp`.
    var givingUpCode: UInt8 = 11
    /// For how long the node stands still in a pause.
    var oversleep: () -> Int64 = { 0 }
    var fate: (Request) -> Fate = { _ in .answered }
    /// A register's present word; nil for a bad address.
    var word: (_ unit: Int, Register.Table, _ address: Int) -> UInt16? = { UInt16(100 * $0 + $2) }
    /// The number of requests on the present connection.
    private(set) var requestsCount = 0

    private var parcels: [Parcel] = []
    private var arrived: ArraySlice<UInt8> = []
    private var kept: [UInt8]?
    private var busyUntil: [Int: Int64] = [:]
    private var transaction: [UInt8] = [0, 0]
    private var connection = 0
    private var isOpen = false

    init(_ way: Way) { self.way = way }

    var now: Moment { Moment(microseconds: time) }
    var lastAnswerAt: Int64 { max(time, parcels.last?.at ?? 0) }

    func catchUp() { kept = nil }

    /// Lets a second master ask at that time. A serial line carries its request too, and a gateway only the answer.
    func addForeignRead(_ request: Request, at time: Int64) {
        let numbers = [request.span.lowerBound, request.span.count].flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        if way == .serial { post([UInt8(request.unit), request.function] + numbers, at: time) }
        if let answer = answer(to: request, function: request.function) { post(answer, at: time + answerTime) }
    }

    func sleep(until: Moment) -> Bool {
        time = max(time, until.microseconds) + oversleep()
        return true
    }

    func connect() {
        parcels.removeAll { $0.at <= time }
        (isOpen, connection, arrived, requestsCount) = (true, connection + 1, [], 0)
    }

    func hangUp() { isOpen = false }

    func send(_ bytes: [UInt8]) -> Bool {
        guard isOpen else { return false }
        let body = Array(way.isRTU ? bytes.dropLast(2) : bytes.dropFirst(6))
        guard way.isRTU ? sealed(body) == bytes : bytes[2..<6] == [0, 0, 0, 6] else { return true }
        (transaction, requestsCount) = (Array(bytes.prefix(2)), requestsCount + 1)
        let (start, count) = (Int(body[2]) * 256 + Int(body[3]), Int(body[4]) * 256 + Int(body[5]))
        let table = [Register.Table.coil, .discrete, .holding, .input][Int(body[1]) - 1]
        let request = Request(unit: Int(body[0]), table: table, span: start..<start + count)
        if echoes { post(body, at: time + 500) }
        let fate = fate(request)
        let answer = answer(to: request, function: body[1])
        if let old = kept {
            kept = answer
            queue(old, after: answerTime)
        } else if let answer {
            deliver(answer, fate)
        }
        return true
    }

    private func answer(to request: Request, function: UInt8) -> [UInt8]? {
        let unit = unitInAnswers ?? UInt8(request.unit)
        let words = request.span.compactMap { word(request.unit, request.table, $0) }
        guard words.count == request.span.count else { return ignoresBadAddresses ? nil : [unit, function | 128, 2] }
        var data = words.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        if request.table.holdsBits {
            data = [UInt8](repeating: 0, count: (words.count + 7) / 8)
            for (index, word) in words.enumerated() { data[index / 8] |= UInt8(word & 1) << (index % 8) }
        }
        return [unit, function, UInt8(data.count)] + data
    }

    private func deliver(_ answer: [UInt8], _ fate: Fate) {
        switch fate {
        case .answered: queue(answer, after: answerTime)
        case .lost: break
        case .damaged: queue(answer, after: answerTime, isDamaged: true)
        case .repeated:
            queue(answer, after: answerTime)
            queue(answer, after: min(answerTime / 2, 40_000))
        case .busy: queue([answer[0], answer[1] | 128, 6], after: answerTime)
        case .stalled(let delay): queue(answer, after: answerTime + delay)
        case .overtaken(let delay):
            post(answer, at: max(time + max(delay, answerTime), busyUntil[Int(answer[0]), default: 0] + 1))
        case .givenUp(let delay):
            post([answer[0], answer[1] | 128, givingUpCode], at: time + answerTime)
            queue(answer, after: answerTime + delay)
        case .hungUp:
            queue(answer, after: answerTime)
            isOpen = false
        case .kept: if way != .tcp { kept = answer }
        case .frozen(let length):
            queue(answer, after: answerTime)
            time += length
        }
    }

    private func queue(_ body: [UInt8], after delay: Int64, isDamaged: Bool = false) {
        let at = max(time, busyUntil[Int(body[0]), default: 0]) + delay
        busyUntil[Int(body[0])] = at
        post(body, at: at, isDamaged: isDamaged)
    }

    private func post(_ body: [UInt8], at: Int64, isDamaged: Bool = false) {
        let parcel = Parcel(at: at, body: body, transaction: transaction, connection: connection, isDamaged: isDamaged)
        parcels.insert(parcel, at: parcels.firstIndex { $0.at > at } ?? parcels.count)
    }

    func receive(until: Moment) -> [UInt8]? {
        guard isOpen else { return nil }
        while arrived.isEmpty, let parcel = parcels.first, parcel.at <= max(time, until.microseconds) {
            parcels.removeFirst()
            time = max(time, parcel.at)
            if way != .tcp || parcel.connection == connection { arrived = bytes(of: parcel)[...] }
        }
        if arrived.isEmpty { time = max(time, until.microseconds) }
        defer { arrived = arrived.dropFirst(pieceMax) }
        return Array(arrived.prefix(pieceMax))
    }

    /// Damage flips a bit of an RTU frame, and cuts a TCP frame short.
    private func bytes(of parcel: Parcel) -> [UInt8] {
        guard way.isRTU else {
            let body = parcel.body.dropLast(parcel.isDamaged ? 1 : 0)
            let header: [UInt8] = (way == .tcp ? parcel.transaction : transaction) + [0, 0, 0, UInt8(body.count)]
            return header + body
        }
        var frame = sealed(parcel.body)
        if parcel.isDamaged { frame[Int(parcel.at / 7) % frame.count] ^= 1 << (parcel.at / 1_000 % 8) }
        return hasStrayBytes ? [0] + frame + [255] : frame
    }
}

/// What a link's thread does, on a simulated line.
struct SimulatedReader {
    private let line: SimulatedLine
    let wire: Wire
    private var poller: Poller

    init(_ link: Link, on line: SimulatedLine) {
        // Each reader begins with the same transaction id, which is the worst that chance can do.
        (self.line, wire, poller) = (line, Wire(link, through: line, transaction: 0), Poller(link, now: line.now))
    }

    mutating func step(wallClock: () -> Instant) -> Round? {
        switch poller.next(line.now) {
        case .wait(let until): _ = line.sleep(until: until)
        case .ask(let request):
            poller.noteAsking(line.now, at: wallClock())
            poller.take(wire.ask(request), line.now, at: wallClock())
        case .finished(var round):
            poller.close(&round, isSound: wire.endRound(), line.now)
            return round
        }
        return nil
    }
}
