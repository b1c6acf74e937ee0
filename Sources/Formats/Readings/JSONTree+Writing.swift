import Telemetry

extension JSONTree: ExpressibleByDictionaryLiteral {
    /// An object of the members that are not nil.
    package init(dictionaryLiteral members: (String, JSONTree?)...) {
        self = .object(members.compactMap { key, value in value.map { Member(key: key, value: $0) } })
    }

    /// An object of texts, sorted by key.
    package init(_ texts: [String: String]) {
        self = .object(texts.sorted { $0.key < $1.key }.map { Member(key: $0.key, value: .text($0.value)) })
    }

    /// The object with this member replaced, added or removed.
    package func setting(_ key: String, to value: JSONTree?) -> JSONTree {
        .object(members.filter { $0.key != key } + (value.map { [Member(key: key, value: $0)] } ?? []))
    }

    /// The value as a string of JSON.
    package var json: String { String(decoding: bytes, as: UTF8.self) }

    /// The value as JSON text.
    package var bytes: [UInt8] {
        var json = JSONWriter()
        write(to: &json)
        return json.bytes
    }

    private func write(to json: inout JSONWriter) {
        switch self {
        case .null: json.null()
        case .boolean(let flag): json.value(flag)
        case .number(let number): json.value(number)
        case .text(let text): json.value(text)
        case .array(let elements): json.array(elements) { $1.write(to: &$0) }
        case .object(let members):
            json.object { json in
                for member in members {
                    json.key(text: member.key)
                    member.value.write(to: &json)
                }
            }
        }
    }
}
