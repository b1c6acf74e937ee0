import Telemetry

extension JSONTree: ExpressibleByDictionaryLiteral {
    /// An object of the members that are not nil.
    package init(dictionaryLiteral members: (String, JSONTree?)...) {
        self = .object(members.compactMap { key, value in value.map { Member(key: key, value: $0) } })
    }

    /// An object of texts, sorted by key.
    init(_ texts: [String: String]) {
        self = .object(texts.sorted { $0.key < $1.key }.map { Member(key: $0.key, value: .text($0.value)) })
    }

    /// The value as JSON text.
    package var bytes: [UInt8] {
        switch self {
        case .null: Array("null".utf8)
        case .boolean(let flag): Array(String(flag).utf8)
        case .number(let number):
            Array((Int64(exactly: number)?.description ?? (number.isFinite ? number.description : "null")).utf8)
        case .text(let text): Array(JSONString.quoted(text).utf8)
        case .array(let elements): Self.list(elements.map(\.bytes), between: "[", "]")
        case .object(let members):
            Self.list(members.map { Self.text($0.key).bytes + ":".utf8 + $0.value.bytes }, between: "{", "}")
        }
    }

    private static func list(_ items: [[UInt8]], between open: String, _ close: String) -> [UInt8] {
        Array(open.utf8) + items.joined(separator: ",".utf8) + close.utf8
    }
}
