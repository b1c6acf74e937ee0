/// How a derived metric follows from others: `scale * (first operation second …) + offset`.
package struct Formula: Hashable, Sendable {
    /// Raw values are stored and in the API.
    package enum Operation: String, Sendable, CaseIterable {
        case sum, difference, ratio
        /// What a meter has counted since midnight.
        case dayUse = "day_use"
    }

    package struct Term: Hashable, Sendable {
        /// Nil for the device that has the formula.
        package let device: DeviceID?
        package let metric: Metric

        package init(_ metric: Metric, of device: DeviceID? = nil) { (self.device, self.metric) = (device, metric) }

        package var words: String { metric.text + (device.map { " of \($0)" } ?? "") }

        /// The stored form. No name has a line break.
        package var text: String { (device.map { $0.text + "\n" } ?? "") + metric.text }

        fileprivate init(stored: String) {
            let names = stored.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
            self.init(
                Metric(unchecked: names.last ?? stored), of: names.count == 2 ? DeviceID(unchecked: names[0]) : nil)
        }
    }

    package let operation: Operation
    package let terms: [Term]
    /// The metrics that it takes from its own device.
    package let ownOperands: [Metric]
    package let scale: Double
    package let offset: Double

    package static let operandsMax = 16

    /// - Parameter own: The device that has the formula, if a term may name it.
    /// - Returns: nil unless a sum has at least one term, a day's use has one of its own device, and another operation has two.
    package init?(_ operation: Operation, terms: [Term], on own: DeviceID? = nil, scale: Double = 1, offset: Double = 0)
    {
        self.terms = terms.map { $0.device == own ? Term($0.metric) : $0 }
        ownOperands = self.terms.filter { $0.device == nil }.map(\.metric)
        let isCounted =
            switch operation {
            case .sum: (1...Self.operandsMax).contains(terms.count)
            case .dayUse: terms.count == 1 && ownOperands.count == 1
            case .difference, .ratio: terms.count == 2
            }
        guard isCounted, Set(self.terms).count == terms.count, scale.isFinite, offset.isFinite else { return nil }
        (self.operation, self.scale, self.offset) = (operation, scale, offset)
    }

    package init?(_ operation: Operation, of operands: [Metric], scale: Double = 1, offset: Double = 0) {
        self.init(operation, terms: operands.map { Term($0) }, scale: scale, offset: offset)
    }

    /// Whether each result follows from the operands' values of one moment.
    package var isOfRows: Bool { operation != .dayUse }
    /// Whether it takes a metric of another device, so that no owner sees all operands.
    package var isJoint: Bool { ownOperands.count < terms.count }

    /// The stored form. No name has a tab.
    package var text: String {
        ([operation.rawValue, "\(scale)", "\(offset)"] + terms.map(\.text)).joined(separator: "\t")
    }

    package init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "\t")).map { String(decoding: $0, as: UTF8.self) }
        guard parts.count > 3, let operation = Operation(rawValue: parts[0]), let scale = Double(parts[1]),
            let offset = Double(parts[2])
        else { return nil }
        self.init(operation, terms: parts[3...].map(Term.init(stored:)), scale: scale, offset: offset)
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
            json.array(formula.terms) { json, term in
                guard let device = term.device else { return json.value(term.metric.text) }
                json.object { json in
                    json.member("device_id", device.text)
                    json.member("type", term.metric.text)
                }
            }
            json.member("scale", formula.scale)
            json.member("offset", formula.offset)
        }
    }
}
