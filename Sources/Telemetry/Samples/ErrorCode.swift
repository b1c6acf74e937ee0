/// The numbers that common sensors send instead of a measurement.
package enum ErrorCode {
    /// The DS18B20's value for "disconnected", the rows of nines of data loggers, and the ends of 16 and 32 bits, also in
    /// tenths and hundredths.
    package static let all: [Double] =
        doubtful + [
            -127, -99, -99.9, -999, -999.9, 999.9, -9_999, 9_999, 327.67, -327.68, 655.35, 3_276.7, -3_276.8, 6_553.5,
            32_767, -32_767, -32_768, 65_535, 2_147_483_647, -2_147_483_648, 4_294_967_295,
        ]
    /// The DS18B20's value for "just powered on", and the end of 8 bits. Both are also common as measurements.
    package static let doubtful: [Double] = [85, 255]
    /// A series comes to a real measurement in steps below this part of the value.
    private static let stepPart = 0.1

    /// Whether a value is too far from another for a measurement that passes the code on its way.
    package static func isLeap(to value: Double, from other: Double) -> Bool {
        abs(value - other) > stepPart * abs(value)
    }
}
