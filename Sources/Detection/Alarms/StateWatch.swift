package import Telemetry

/// Detects the rare states of a series that reports words. Their numbers have no order, so no forecast applies.
package struct StateWatch: Hashable, Sendable {
    private struct State: Hashable, Sendable {
        let value: Double
        /// Number of separate occurrences, and the time of the last.
        var times: UInt8 = 0
        var cameAt = Instant.epoch
        /// The time spent in the state, in microseconds.
        var lasted: Int64 = 0
    }

    /// An occurrence of a state in late readings.
    package struct LateStay: Hashable, Sendable {
        package let isRare: Bool
        package let isCounted: Bool
    }

    package static let model = ModelID.states
    /// A state that occurs more often than this is normal.
    private static let timesMax: UInt8 = 3
    /// A state is rare only if it took less than one in this many parts of the time.
    private static let rareOneIn: Int64 = 100
    /// Occurrences within this many microseconds count as one.
    private static let apart: Int64 = 43_200_000_000
    /// No state is rare until the series is this many microseconds old.
    private static let learnsFor: Int64 = 86_400_000_000
    private static let rareScore = 0.7

    private let since: Instant
    private var states: [State] = []
    /// Whether the series also has measurements. 0 and 1 are then no states.
    private var hasNumbers = false
    private var isRare = false

    /// - Parameters:
    ///   - since: The time of the series' first reading.
    ///   - last: The reading before the first code, which counts as the usual state until then.
    package init(since: Instant, last: (value: Double, time: Instant)?) {
        self.since = since
        guard let last else { return }
        hasNumbers = !isState(last.value)
        guard !hasNumbers else { return }
        let lasted = max(0, last.time.microseconds(since: since))
        states = [State(value: last.value, times: 1, cameAt: since, lasted: lasted)]
    }

    package func isState(_ value: Double) -> Bool {
        StateWord.isCode(value) || !hasNumbers && (value == 0 || value == 1)
    }

    /// Takes the newest reading of the series.
    /// - Returns: nil for a measurement.
    package mutating func take(
        _ value: Double, at time: Instant, after last: (value: Double, time: Instant)?, isLate: Bool
    ) -> Verdict? {
        if let last { spend(time.microseconds(since: last.time), in: last.value) }
        guard isState(value) else {
            (hasNumbers, isRare) = (true, false)
            return nil
        }
        if value != last?.value { isRare = enter(value, at: time) }
        return Self.verdict(on: value, isRare: isRare, isLate: isLate)
    }

    package static func verdict(on state: Double, isRare: Bool, isLate: Bool) -> Verdict {
        guard isRare else { return Verdict(result: .normal, score: 0, model: model, isLate: isLate) }
        return Verdict(result: .anomaly, score: rareScore, model: model, isLate: isLate)
            .with(.rare(state: Int64(state)))
    }

    package mutating func spend(_ microseconds: Int64, in state: Double) {
        guard let index = states.firstIndex(where: { $0.value == state }) else { return }
        states[index].lasted += min(max(0, microseconds), .max - states[index].lasted)
    }

    /// Takes the start of a state in late readings. It counts only after the state's last start, since it may be resent.
    package mutating func enter(late value: Double, at time: Instant) -> LateStay {
        guard let state = states.first(where: { $0.value == value }), time <= state.cameAt else {
            return LateStay(isRare: enter(value, at: time), isCounted: true)
        }
        return LateStay(isRare: isRare(state, atAge: time.microseconds(since: since)), isCounted: false)
    }

    private func isRare(_ state: State, atAge age: Int64) -> Bool {
        age >= Self.learnsFor && state.times <= Self.timesMax && state.lasted < age / Self.rareOneIn
    }

    /// - Returns: Whether the state is rare.
    private mutating func enter(_ value: Double, at time: Instant) -> Bool {
        if !states.contains(where: { $0.value == value }) {
            // A map or a limit can name more states than fit. The briefest gives way, so that a usual one can be learned.
            if states.count >= StateWord.countMax,
                let briefest = states.indices.min(by: { states[$0].lasted < states[$1].lasted })
            {
                states.remove(at: briefest)
            }
            states.append(State(value: value))
        }
        let age = time.microseconds(since: since)
        guard let index = states.firstIndex(where: { $0.value == value }) else { return age >= Self.learnsFor }
        let state = states[index]
        if state.times == 0 || time.microseconds(since: state.cameAt) > Self.apart {
            states[index].times = min(state.times, Self.timesMax) + 1
        }
        states[index].cameAt = time
        // A state of the first day, such as a short defrost, may return too often to count as separate occurrences.
        if age < Self.learnsFor, state.times > 0 { states[index].times = min(state.times, Self.timesMax) + 1 }
        return isRare(states[index], atAge: age)
    }

    /// Makes the present state normal at an operator's request.
    /// - Returns: false if it was not rare.
    package mutating func accept(_ value: Double) -> Bool {
        guard exchange(&isRare, with: false) else { return false }
        if let index = states.firstIndex(where: { $0.value == value }) { states[index].times = Self.timesMax + 1 }
        return true
    }
}

extension StateWatch {
    package static let encodedCountMax = 10 + StateWord.countMax * 25

    package func encoded() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(since.microseconds)
        writer.write(UInt8((hasNumbers ? 1 : 0) | (isRare ? 2 : 0)))
        writer.writeVarint(states.count)
        for state in states {
            writer.write(state.value)
            writer.write(state.times)
            for number in [state.cameAt.microseconds, state.lasted] { writer.write(number) }
        }
        return writer.withUnsafeBytes { Array($0) }
    }

    /// - Returns: nil unless the bytes are what `encoded` wrote.
    package init?(decoding bytes: ArraySlice<UInt8>) {
        guard let watch = try? ByteReader.read(all: Array(bytes), Self.read) else { return nil }
        self = watch
    }

    private static func read(_ reader: inout ByteReader) throws(FormatError) -> StateWatch {
        var watch = StateWatch(since: Instant(microseconds: try reader.readInt64()), last: nil)
        let flags = try reader.readUInt8()
        (watch.hasNumbers, watch.isRare) = (flags & 1 != 0, flags & 2 != 0)
        for _ in 0..<(try reader.readCount(of: "states", max: StateWord.countMax)) {
            let state = try State(
                value: reader.readDouble(), times: reader.readUInt8(),
                cameAt: Instant(microseconds: reader.readInt64()),
                lasted: reader.readInt64())
            guard state.value.isFinite, state.lasted >= 0 else { throw .invalid(what: "state") }
            watch.states.append(state)
        }
        return watch
    }
}
