/// Converts between the units that a setting of a device can switch.
package struct UnitConversion: Hashable, Sendable {
    /// A value in this unit is `(value + offset) * scale` in the base unit of its quantity.
    private struct Unit: Hashable, Sendable {
        let quantity: Int
        let scale: Double
        var offset = 0.0
    }

    private static let spellings = [
        "C": "°C", "℃": "°C", "ºC": "°C", "degC": "°C", "F": "°F", "℉": "°F", "ºF": "°F", "degF": "°F", "l": "L",
        "ml": "mL", "m3": "m³", "%RH": "%", "lux": "lx",
    ]
    private static let offsets = ["°C": 273.15, "°F": 459.67]
    private static let quantities: [[String: Double]] = [
        ["K": 1, "°C": 1, "°F": 5.0 / 9],
        [
            "Pa": 1, "hPa": 100, "mbar": 100, "kPa": 1e3, "bar": 1e5, "mmHg": 133.322387, "inHg": 3386.389,
            "psi": 6894.757,
        ],
        ["mW": 1e-3, "W": 1, "kW": 1e3, "MW": 1e6], ["Wh": 1, "kWh": 1e3, "MWh": 1e6], ["mV": 1e-3, "V": 1, "kV": 1e3],
        ["mA": 1e-3, "A": 1], ["mm": 1e-3, "cm": 0.01, "m": 1, "km": 1e3, "in": 0.0254, "ft": 0.3048],
        ["m/s": 1, "km/h": 1 / 3.6, "mph": 0.44704, "kn": 1852.0 / 3600], ["mL": 1e-3, "L": 1, "m³": 1e3],
        ["g": 1, "kg": 1e3, "lb": 453.59237], ["ms": 1e-3, "s": 1, "min": 60, "h": 3_600],
    ]
    /// Rounding to this part of a unit removes the error of the arithmetic, so that 69.8 °F is 21 °C.
    private static let stepsPerUnit = 1e9
    private static let roundedMax = 1e6

    private let from: Unit
    private let to: Unit

    /// - Returns: nil unless both units are known and measure the same quantity.
    package init?(from: String, to: String) {
        guard let from = Self.unit(from), let to = Self.unit(to), from.quantity == to.quantity else { return nil }
        (self.from, self.to) = (from, to)
    }

    /// The other units of the same quantity.
    package static func alternatives(to text: String) -> [String] {
        unit(text).map { quantities[$0.quantity].keys.filter { $0 != text }.sorted() } ?? []
    }

    /// One text for all units that can be converted into each other.
    package static func base(of text: String) -> String {
        unit(text).flatMap { quantities[$0.quantity].filter { $0.value == 1 }.keys.max() } ?? plain(text)
    }

    package static func areSame(_ one: String, _ other: String) -> Bool { one == other || plain(one) == plain(other) }

    /// The result is not finite if it is beyond the range of a double.
    package func callAsFunction(_ value: Double) -> Double {
        let exact = (value + from.offset) * from.scale / to.scale - to.offset
        return abs(exact) < Self.roundedMax ? (exact * Self.stepsPerUnit).rounded() / Self.stepsPerUnit : exact
    }

    /// The result is `value * scale + shift`, before its rounding.
    package var line: (scale: Double, shift: Double) {
        (from.scale / to.scale, from.offset * from.scale / to.scale - to.offset)
    }

    /// Leaves the code of a state as it is, and gives a finite number.
    package func reading(_ value: Double) -> Double {
        StateWord.isCode(value) ? value : min(max(self(value), -.greatestFiniteMagnitude), .greatestFiniteMagnitude)
    }

    /// Converts the distance between two values.
    package func distance(_ value: Double) -> Double { min(value * from.scale / to.scale, .greatestFiniteMagnitude) }

    private static func plain(_ text: String) -> String {
        let text = text.filter { $0 != " " }
        return spellings[text] ?? text
    }

    private static func unit(_ text: String) -> Unit? {
        let name = plain(text)
        for (quantity, scales) in quantities.enumerated() {
            if let scale = scales[name] { return Unit(quantity: quantity, scale: scale, offset: offsets[name] ?? 0) }
        }
        return nil
    }
}

extension [UnitConversion] {
    /// Converts a reading by each in turn.
    package func reading(_ value: Double) -> Double { reduce(value) { $1.reading($0) } }
}
