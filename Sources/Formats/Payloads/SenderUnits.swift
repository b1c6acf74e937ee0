/// The units of the values of each kind of sender.
enum SenderUnits {
    private static let tasmota = [
        "Humidity": "%", "Illuminance": "lx", "CarbonDioxide": "ppm", "Total": "kWh", "Today": "kWh",
        "Yesterday": "kWh", "Power": "W", "ApparentPower": "VA", "ReactivePower": "var", "Voltage": "V",
        "Current": "A", "Frequency": "Hz", "Signal": "dBm",
    ]
    private static let shelly = [
        "apower": "W", "act_power": "W", "aprt_power": "VA", "voltage": "V", "current": "A", "freq": "Hz", "tC": "°C",
        "tF": "°F", "rh": "%", "percent": "%", "V": "V", "lux": "lx",
    ]
    /// A temperature is missing, because a setting of the device decides its unit.
    private static let firstShelly = [
        "power": "W", "voltage": "V", "current": "A", "energy": "Wmin", "total": "Wh", "humidity": "%", "battery": "%",
        "lux": "lx",
    ]
    /// `voltage` is missing on purpose: it is in V for plugs and in mV for batteries.
    private static let zigbee = [
        "temperature": "°C", "local_temperature": "°C", "device_temperature": "°C", "humidity": "%", "battery": "%",
        "soil_moisture": "%", "pressure": "hPa", "co2": "ppm", "power": "W", "current": "A", "energy": "kWh",
    ]
    /// Ecowitt's keys begin with the quantity and often end with its unit.
    private static let ecowitt: [(start: String, end: String, unit: String)] = [
        ("temp", "f", "°F"), ("tf_ch", "", "°F"), ("humidity", "", "%"), ("soilmoisture", "", "%"),
        ("barom", "in", "inHg"), ("rainrate", "in", "in/h"), ("", "rainin", "in"), ("", "mph", "mph"),
        ("maxdailygust", "", "mph"), ("winddir", "", "°"), ("solarradiation", "", "W/m²"),
    ]

    /// The unit that the payload states.
    /// - Parameter texts: The texts at the top of the payload.
    static func stated(_ form: Sender.Form, at path: [String], texts: [String: String]) -> String? {
        guard let key = path.last(where: { Int($0) == nil }) else { return nil }
        switch form {
        case .tasmota where key.hasSuffix("Temperature") || key == "DewPoint": return texts["TempUnit"].map { "°" + $0 }
        case .tasmota where key.hasSuffix("Pressure"): return texts["PressureUnit"]
        default: return nil
        }
    }

    /// The unit that the sender's documentation fixes.
    static func implied(_ form: Sender.Form, at path: [String]) -> String? {
        guard let key = path.last(where: { Int($0) == nil }) else { return nil }
        switch form {
        case .tasmota: return key == "RSSI" && path[0] == "Wifi" ? "%" : tasmota[key]
        case .shellyStatus, .shellyEvent:
            if key == "total", path.dropLast().last?.hasSuffix("aenergy") == true { return "Wh" }
            // A meter for three phases writes `a_voltage` and `total_act_power`.
            return shelly[key] ?? shelly[String(key.drop { $0 != "_" }.dropFirst())]
        case .shellyFirst: return firstShelly[key]
        case .zigbee2mqtt: return zigbee[key]
        case .ecowitt: return ecowitt.first { key.hasPrefix($0.start) && key.hasSuffix($0.end) }?.unit
        default: return nil
        }
    }
}
