/// The largest size of something on a usual day.
struct DailyWorst: Hashable, Sendable {
    /// The largest of today and of the last days, newest first.
    private var today = 0.0
    private var worsts = SIMD8<Float>.zero
    private(set) var daysCount: UInt8 = 0
    /// The median of the days, without the first of all.
    private(set) var usual = 0.0

    mutating func take(_ size: Double) { today = max(today, size) }

    /// A day without a size, such as one without readings, teaches nothing.
    mutating func closeDay() {
        guard today > 0 else { return }
        for day in (1..<worsts.scalarCount).reversed() { worsts[day] = worsts[day - 1] }
        (worsts[0], today) = (Float(min(today, 1e36)), 0)
        daysCount = min(daysCount, UInt8(worsts.scalarCount)) + 1
        measure()
    }

    private mutating func measure() {
        let known = (0..<min(max(0, Int(daysCount) - 1), worsts.scalarCount)).map { worsts[$0] }.sorted()
        usual = known.isEmpty ? 0 : Double(known[known.count / 2])
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&today)
        for day in worsts.indices { coder.code(&worsts[day]) }
        coder.code(&daysCount)
        measure()
    }
}
