/// A path with parameters in braces. `{name}` ends at the next slash. `{name...}` may hold slashes, and is the last one.
struct PathPattern: Sendable {
    private enum Part: Sendable {
        case text([UInt8])
        case segment
        /// All but this many bytes at the end.
        case rest(leaving: Int)
    }

    private let parts: [Part]

    init(_ pattern: String) {
        var parts: [Part] = []
        var rest = pattern[...]
        while let open = rest.firstIndex(of: "{"), let close = rest.firstIndex(of: "}") {
            parts.append(.text(Array(rest[..<open].utf8)))
            let takesRest = rest[..<close].hasSuffix("...")
            rest = rest[close...].dropFirst()
            parts.append(takesRest ? .rest(leaving: rest.utf8.count) : .segment)
        }
        self.parts = parts + [.text(Array(rest.utf8))]
    }

    /// - Returns: The parameters, none of them empty and still percent-encoded; nil if the path does not match.
    func parameters(in path: Substring) -> [Substring]? {
        var parameters: [Substring] = []
        var rest = path.utf8
        for part in parts {
            let value: Substring.UTF8View
            switch part {
            case .text(let text):
                guard rest.starts(with: text) else { return nil }
                rest = rest.dropFirst(text.count)
                continue
            case .segment: value = rest.prefix { $0 != UInt8(ascii: "/") }
            case .rest(let left): value = rest.dropLast(left)
            }
            guard !value.isEmpty else { return nil }
            parameters.append(Substring(value))
            rest = rest[value.endIndex...]
        }
        return rest.isEmpty ? parameters : nil
    }
}
