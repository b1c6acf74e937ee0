import Foundation

/// Where a link leads: to a host, or to a serial line of a node.
package struct LinkAddress: Hashable, Sendable, CustomStringConvertible {
    struct Line: Hashable, Sendable {
        let path: String
        var baud = 9_600
        /// `N`, `E` or `O`.
        var parity = UInt8(ascii: "N")
        var stopBits = 1
    }

    enum Way: Hashable, Sendable {
        case network(host: String, port: UInt16)
        case serial(Line)
    }

    static let bytesMax = 160
    /// The baud rates, with the system's names for them.
    static let speeds = [
        300: B300, 600: B600, 1_200: B1200, 2_400: B2400, 4_800: B4800, 9_600: B9600, 19_200: B19200, 38_400: B38400,
        57_600: B57600, 115_200: B115200, 230_400: B230400, 460_800: B460800, 921_600: B921600,
    ]
    private static let bauds = speeds.keys.sorted()
    private static let examples =
        "must be like tcp://host:502, rtu+tcp://host:502 or rtu:///dev/ttyUSB0?baud=9600&parity=N"

    let way: Way
    /// Whether frames are those of a serial line. They have no number that ties an answer to its request.
    let isRTU: Bool

    package init(_ text: String) throws(MapError) {
        guard text.utf8.count <= Self.bytesMax, text.utf8.allSatisfy({ $0 > 32 && $0 < 127 }),
            let parts = URLComponents(string: text), parts.user == nil, parts.fragment == nil
        else { throw MapError(Self.examples) }
        let (scheme, host) = (parts.scheme?.lowercased(), (parts.host ?? "").lowercased().filter { !"[]".contains($0) })
        isRTU = scheme != "tcp"
        if scheme == "rtu", host.isEmpty, parts.path.hasPrefix("/") {
            way = .serial(try Self.line(parts))
            return
        }
        guard scheme == "tcp" || scheme == "rtu+tcp", !host.isEmpty, parts.path.count <= 1, parts.query == nil,
            let port = UInt16(exactly: parts.port ?? 502), port > 0
        else { throw MapError(Self.examples) }
        way = .network(host: host, port: port)
    }

    private static func line(_ parts: URLComponents) throws(MapError) -> Line {
        var line = Line(path: parts.path)
        for item in parts.queryItems ?? [] {
            switch (item.name, item.value?.lowercased() ?? "") {
            case ("baud", let text) where Int(text).map(bauds.contains) == true: line.baud = Int(text) ?? line.baud
            case ("parity", "n"), ("parity", "none"): line.parity = UInt8(ascii: "N")
            case ("parity", "e"), ("parity", "even"): line.parity = UInt8(ascii: "E")
            case ("parity", "o"), ("parity", "odd"): line.parity = UInt8(ascii: "O")
            case ("stop", "1"): line.stopBits = 1
            case ("stop", "2"): line.stopBits = 2
            default:
                let rates = bauds.map(String.init).joined(separator: ", ")
                throw MapError("has \(item): a serial line takes parity (N, E, O), stop (1, 2) and baud (\(rates))")
            }
        }
        return line
    }

    var line: Line? { if case .serial(let line) = way { line } else { nil } }

    /// Without a serial line's settings.
    package var description: String {
        switch way {
        case .serial(let line): "rtu://\(line.path)"
        case .network(let host, let port):
            "\(isRTU ? "rtu+tcp" : "tcp")://\(host.contains(":") ? "[\(host)]" : host):\(port)"
        }
    }
}
