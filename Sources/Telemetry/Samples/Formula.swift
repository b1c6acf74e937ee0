/// How a derived metric follows from others of its device: `scale * (first operation second …) + offset`.
package struct Formula: Hashable, Sendable {
    /// Raw values are stored and in the API.
    package enum Operation: String, Sendable, CaseIterable {
        case sum, difference, ratio
        /// What a meter has counted since midnight.
        case dayUse = "day_use"
    }

    package let operation: Operation
    package let operands: [Metric]
    package let scale: Double
    package let offset: Double

    package static let operandsMax = 16

    /// - Returns: nil unless a sum has at least one operand, a day's use has one, and another operation has two.
    package init?(_ operation: Operation, of operands: [Metric], scale: Double = 1, offset: Double = 0) {
        guard
            operation == .sum
                ? (1...Self.operandsMax).contains(operands.count) : operands.count == (operation == .dayUse ? 1 : 2),
            Set(operands).count == operands.count, scale.isFinite, offset.isFinite
        else { return nil }
        (self.operation, self.operands, self.scale, self.offset) = (operation, operands, scale, offset)
    }

    /// Whether each result follows from the operands' values of one moment.
    package var isOfRows: Bool { operation != .dayUse }

    /// The stored form. No metric has a tab.
    package var text: String {
        ([operation.rawValue, "\(scale)", "\(offset)"] + operands.map(\.text)).joined(separator: "\t")
    }

    package init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "\t")).map { String(decoding: $0, as: UTF8.self) }
        guard parts.count > 3, let operation = Operation(rawValue: parts[0]), let scale = Double(parts[1]),
            let offset = Double(parts[2])
        else { return nil }
        self.init(operation, of: parts[3...].map(Metric.init(unchecked:)), scale: scale, offset: offset)
    }

    /// - Parameter values: One for each operand: its value, or its use.
    /// - Returns: nil if the result is not finite, as after a division by zero.
    package func result(of values: [Double]) -> Double? {
        let inner =
            switch operation {
            case .sum, .dayUse: values.reduce(0, +)
            case .difference: values[0] - values[1]
            case .ratio: values[0] / values[1]
            }
        // Adding zero turns −0 into 0.
        let result = scale * inner + offset + 0
        return result.isFinite ? result : nil
    }
}

extension JSONWriter {
    package mutating func write(_ formula: Formula?) {
        guard let formula else { return null() }
        object { json in
            json.member("operation", formula.operation.rawValue)
            json.key("of")
            json.array(formula.operands) { $0.value($1.text) }
            json.member("scale", formula.scale)
            json.member("offset", formula.offset)
        }
    }
}
