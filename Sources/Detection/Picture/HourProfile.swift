import Telemetry

/// The values that a series has shown at each hour of a working day and of a weekend day.
struct HourProfile: Hashable, Sendable {
    /// The lowest and highest value of each hour, less `origin`; the weekend's hours come last. Empty at first.
    private var hours: [SIMD2<Float>] = []
    private var origin = 0.0
    /// The present hour, counted from the epoch in local time, and its values so far.
    private var hour: Int64 = 0
    private var values = Extent()
    /// What the present hour and its two neighbours had shown before it began.
    private(set) var usual = Extent()
    /// How many hours were learned, on working days and at weekends.
    private var learned = SIMD2<Float>.zero

    static let hoursCount = 48
    /// Each day an edge that was not reached moves this much of the way towards that day's values.
    private static let forgetting: Float = 0.03
    /// The hours to learn before the profile counts: more than a weekend has, so that it takes two.
    private static let learnedMin: Float = 72
    private static var unknown: SIMD2<Float> { SIMD2(1, -1) }

    /// Whether `usual` rests on enough days.
    @inline(__always) var isKnown: Bool { learned[Self.place(of: hour) / 24] >= Self.learnedMin && !usual.isEmpty }

    /// An hour is 2¹⁰ × 3,515,625 microseconds. The shift comes first and rounds down.
    static func hour(of local: Instant) -> Int64 { (local.microseconds >> 10) / 3_515_625 }

    var hourOfDay: Int { Self.place(of: hour) % 24 }

    /// The epoch was a Thursday.
    private static func place(of hour: Int64) -> Int {
        let ofWeek = (hour % 168 + 168) % 168
        return Int(ofWeek % 24) + 24 * DiaryDay.kind(of: ofWeek / 24)
    }

    mutating func advance(to local: Instant) {
        let new = Self.hour(of: local)
        guard new != hour else { return }
        // Look before learning the last hour, which may hold the start of a fault.
        usual = extent(around: new)
        learn(values, at: hour)
        (hour, values) = (new, Extent())
    }

    mutating func take(_ value: Double) { values.take(value) }

    /// An hour without values borrows those of the other kind of day.
    func extent(around hour: Int64) -> Extent {
        var extent = Extent()
        for place in (-1...1).lazy.map({ Self.place(of: hour &+ $0) }) where !hours.isEmpty {
            let known = hours[hours[place] == Self.unknown ? (place + 24) % Self.hoursCount : place]
            guard known.x <= known.y else { continue }
            extent.take(EWMAResidual.bounded(origin + Double(known.x)))
            extent.take(EWMAResidual.bounded(origin + Double(known.y)))
        }
        return extent
    }

    private mutating func learn(_ values: Extent, at hour: Int64) {
        guard !values.isEmpty else { return }
        if hours.isEmpty { (hours, origin) = (.init(repeating: Self.unknown, count: Self.hoursCount), values.low) }
        let place = Self.place(of: hour)
        let new = SIMD2(
            Float(EWMAResidual.bounded(values.low - origin)), Float(EWMAResidual.bounded(values.high - origin)))
        let old = hours[place] == Self.unknown ? new : hours[place] + Self.forgetting * (new - hours[place])
        hours[place] = SIMD2(min(old.x, new.x), max(old.y, new.y))
        learned[place / 24] = min(learned[place / 24] + 1, Self.learnedMin)
    }

    /// The mean width of an hour's values over both kinds of day; infinite until every hour has some.
    var meanWidth: Double {
        guard !hours.isEmpty else { return .infinity }
        // The epoch's first Saturday begins at hour 48.
        let extents = (0..<Int64(24)).map { extent(around: $0).union(extent(around: $0 + 48)) }
        return extents.reduce(0) { $0 + ($1.isEmpty ? .infinity : $1.width / 24) }
    }

    /// Moves to another set-point.
    mutating func shift(by distance: Double) {
        origin = EWMAResidual.bounded(origin + distance)
        (usual, values) = (extent(around: hour), Extent())
    }

    var encodedCount: Int { 8 * hours.count }

    mutating func code(with coder: inout some StateCoder) {
        var hasHours = !hours.isEmpty
        coder.code(&hasHours)
        if hasHours, hours.isEmpty { hours = .init(repeating: Self.unknown, count: Self.hoursCount) }
        for index in hours.indices { coder.code(&hours[index]) }
        coder.code(&origin)
        coder.code(&hour)
        values.code(with: &coder)
        usual.code(with: &coder)
        coder.code(&learned)
    }
}
