/// Recognises the numbers that sensors send instead of a measurement, and counts how many came in a row.
struct SensorErrors: Hashable, Sendable {
    private(set) var count: UInt8 = 0
    private var length: Seconds = 0

    /// The DS18B20's values for "disconnected" and "just powered on", the rows of nines of data loggers, and the ends of
    /// 8, 16 and 32 bits, also in tenths and hundredths.
    private static let codes: [Double] = [
        -127, 85, -99, -99.9, -999, -999.9, 999.9, -9_999, 9_999, 255, 327.67, -327.68, 655.35, 3_276.7, -3_276.8,
        6_553.5,
        32_767, -32_767, -32_768, 65_535, 2_147_483_647, -2_147_483_648, 4_294_967_295,
    ]
    /// A series comes to a real measurement in steps below this part of the value.
    private static let stepPart = 0.1
    /// Errors last if there are two, and this much time lies between the first and the newest.
    private static let lengthMin: Seconds = 2 * .minute

    var lasts: Bool { length >= Self.lengthMin }

    mutating func take(_ isError: Bool, after pause: Seconds) {
        length = isError && count > 0 ? length + pause : 0
        count = isError ? min(count, .max - 1) + 1 : 0
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&count)
        coder.code(&length)
    }

    /// Whether the value is a code to which the series has leapt as it never does otherwise.
    static func isCode(_ value: Double, _ picture: borrowing SeriesPicture) -> Bool {
        let step = abs(value - picture.value)
        guard picture.readings > 0, step > stepPart * abs(value) else { return false }
        let all = picture.memory.all
        return (all.peaks.distance(of: value) > 0 || step > all[.jump]) && codes.contains(value)
    }
}
