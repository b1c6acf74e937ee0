/// The quantization step of a sensor, inferred from its values: whole numbers, halves, tenths, …, or none.
///
/// A value that is constant for hours has no variance, so even the sensor's smallest step would be infinitely many
/// deviations. Each resolution is a multiple of the next, so one byte stores the state.
struct Resolution: Hashable, Sendable {
    private static let steps: InlineArray<10, Double> = [1, 0.5, 0.1, 0.05, 0.01, 0.005, 0.001, 0.0005, 0.0001, 0]

    /// How many steps of the table are ruled out.
    private(set) var index: UInt8

    static let coarsest = Resolution(index: 0)

    private init(index: UInt8) {
        self.index = index
    }

    /// - Returns: nil beyond the table.
    init?(decoding index: UInt8) {
        guard index < Self.steps.count else { return nil }
        self.index = index
    }

    /// The step in the value's unit, or 0 if the values are not quantized.
    @inline(__always) var step: Double { Self.steps[Int(index)] }

    /// Rules out every step that the value is no multiple of.
    @inline(__always) mutating func refine(with value: Double) {
        while case let step = step, step > 0 {
            let multiple = value / step
            if abs(multiple - multiple.rounded()) < Self.tolerance { return }
            index += 1
        }
    }

    /// Tolerance in steps: far above decimal rounding error, yet rarely met by unquantized values.
    private static let tolerance = 1e-3
}
