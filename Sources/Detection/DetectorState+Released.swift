import Telemetry

/// Converts the states of 0.1 and 0.2. Range, age, set-points, the active alarm and the last acceptance carry over.
///
/// Version 2 is a block of statistics and two profiles. Version 3 has its length in front, and the routine, the counter,
/// the set-points, the alarm and the acceptance behind it.
extension DetectorState {
    /// The places of numbers in the block, and their count.
    private enum Place: Int {
        case lowest = 7, highest, mean
        case readings = 22
        /// The longest standstill in readings, and how many readings changed the value.
        case longestStill = 27
        case changes = 29
        case end = 45
    }

    /// Records that those versions did not keep start at this part of W, high enough to cause no burst of alarms.
    private static let unknownPart = 0.5
    /// The causes of version 3, by their raw values.
    private static let causes: [OpenAlarm.Cause] = [.far, .off, .stuck, .stay, .stay, .early, .drift]

    mutating func convert(version: UInt8, _ reader: inout StateReader) {
        guard version == 2 || version == 3 else { return reader.refuse() }
        // The length, and the block's own version.
        reader.skip(version == 3 ? 3 : 1)
        var extremes = convertBlock(&reader)
        if version == 3 { convertRoutine(&extremes, &reader) }
        let age = picture.time.seconds(since: picture.firstTime)
        if picture.readings > 0 { picture.memory = Memory(extremes, age: age) }
        (picture.time, lastTime, lastMeasurement) = (residual.lastTime, residual.lastTime, residual.last)
        guard version == 3 else { return }
        counter.code(with: &reader)
        setPoints.code(with: &reader)
        if counter.isKnown { lastTime = counter.lastTime }
        if reader.readWord(UInt8.self) != 0, let old = convertAlarm(&reader) {
            (alarm, picture) = old
            lastTime = max(lastTime, picture.time)
        }
        guard reader.readWord(UInt8.self) != 0, let accepted = convertAlarm(&reader)?.0 else { return }
        let time = reader.readInstant()
        extremes.held = Extent(reader.readRange())
        extremes.peaks = extremes.held
        reader.skip(5 * 8)
        acceptance = Acceptance(alarm: accepted, time: time, memory: Memory(extremes, age: age))
    }

    private mutating func convertBlock(_ reader: inout StateReader) -> Extremes {
        (picture.firstTime, picture.time) = (reader.readInstant(), reader.readInstant())
        reader.skip(8)
        let numbers = (0..<Place.end.rawValue).map { _ in reader.readDouble(-1e60...1e60) }
        func number(_ place: Place) -> Double { EWMAResidual.bounded(numbers[place.rawValue]) }
        resolution = Resolution(decoding: reader.readWord()) ?? .coarsest
        let flags = reader.readWord(UInt8.self)
        reader.skip(4 * ((flags & 1 != 0 ? 24 : 0) + (flags & 2 != 0 ? 168 : 0)))
        picture.readings = UInt16(min(max(number(.readings), 0), Double(SeriesPicture.newReadings)))
        (picture.value, picture.previous, picture.mean) = (residual.last, residual.last, number(.mean))
        (picture.interval, picture.quantum) = (Double(residual.interval) * 1e-6, resolution.step)
        picture.isAbove = picture.value > picture.mean
        let range = Extent(.init(between: number(.lowest), number(.highest)))
        var extremes = Extremes(held: range, peaks: range)
        for record in [Record.jump, .restlessness, .oddness] { extremes[record] = Self.unknownPart * range.width }
        for record in [Record.stillAtEdge, .above, .notAbove] { extremes[record] = .day }
        extremes[.stillBetween] = max(0, number(.longestStill)) * picture.interval
        picture.still.ended = UInt8(min(max(number(.changes), 0), Double(UInt8.max)))
        return extremes
    }

    private mutating func convertRoutine(_ extremes: inout Extremes, _ reader: inout StateReader) {
        func stays() -> (longest: SIMD2<Float>, ended: UInt8) {
            var (longest, ended) = (SIMD2<Float>.zero, SIMD2<Float>.zero)
            reader.skip(21)
            reader.code(&longest)
            reader.code(&ended)
            return (longest, UInt8(min(max(ended.sum(), 0), Float(UInt8.max))))
        }
        let (side, still) = (stays(), stays())
        (extremes[.notAbove], extremes[.above], picture.side.ended) = (
            Double(side.longest.x), Double(side.longest.y), side.ended
        )
        (extremes[.stillAtEdge], extremes[.stillBetween]) = (Double(still.longest.x), Double(still.longest.x))
        // A series that never repeated a value has ended no standstill, and has moved all the time.
        picture.still.ended = still.ended == 0 ? .max : still.ended
        reader.skip(3 * 8)
        picture.days = DayMean(level: reader.readValue(), days: reader.readValue())
        reader.skip(8)
        extremes[.dayStep] = reader.readDouble(-1e60...1e60)
        picture.contact.code(with: &reader)
        // The habits, the settled range, the flapping and the last value.
        reader.skip(41 * Int(reader.readWord(UInt8.self)) + 40 + 25 + 9)
    }

    /// - Returns: The alarm, and the picture at its newest reading.
    private func convertAlarm(_ reader: inout StateReader) -> (OpenAlarm, SeriesPicture)? {
        let raw = Int(reader.readWord(UInt8.self))
        guard raw < Self.causes.count else {
            reader.refuse()
            return nil
        }
        var picture = picture
        let start = reader.readInstant()
        reader.skip(8)
        (picture.time, picture.value) = (reader.readInstant(), reader.readValue())
        reader.skip(8)
        let offset = reader.readDouble(-1e60...1e60)
        reader.skip(8)
        let score = reader.readDouble(0...1)
        reader.skip(8 + 2)
        let steady = Extent(reader.readRange())
        reader.skip(6 * 8 + 2)
        let direction =
            Self.causes[raw] == .stay ? (raw == 3 ? 1 : -1) : offset != 0 ? offset : picture.value - picture.mean
        // Only a rare value keeps its alarm for good, and no other reason matters here.
        let reason: AnomalyReason = picture.contact.isTwoValued ? .rare(value: picture.value) : .standing
        let evidence = Evidence(cause: Self.causes[raw], reason: reason, direction: EWMAResidual.bounded(direction))
        let alarm = OpenAlarm(evidence, since: start, score: score, shown: steady, picture)
        if Self.causes[raw] != .stuck { picture.value = steady.high }
        picture.previous = picture.value
        return (alarm, picture)
    }
}
