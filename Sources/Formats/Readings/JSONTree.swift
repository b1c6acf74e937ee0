import CSimdjson

/// A JSON value of any shape, for payloads whose fields are not known in advance. Objects keep their order.
package enum JSONTree: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        package let key: String
        package let value: JSONTree
        /// A number as it was written, if `value` may lack its last digits. Long ids differ only in those.
        fileprivate(set) var digits: String?

        package init(key: String, value: JSONTree) {
            self.key = key
            self.value = value
        }
    }

    /// Also stands for `NaN`, infinite numbers and strings that are no Unicode.
    case null
    case boolean(Bool)
    case number(Double)
    case text(String)
    case array([JSONTree])
    case object([Member])

    private static let pool = ParserPool()

    /// A value takes some 90 bytes here but as few as two in the text, so their number has a limit of its own.
    static let valuesMax = 1_500_000

    enum Refusal: Error { case notJSON, tooManyValues }

    /// - Returns: nil unless the bytes are one JSON text of at most `valuesMax` values, nested at most 32 levels deep.
    package init?(parsing bytes: ArraySlice<UInt8>) {
        guard let tree = try? bytes.withUnsafeBytes(Self.parsed).get() else { return nil }
        self = tree
    }

    package init?(json: String) { self.init(parsing: ArraySlice(json.utf8)) }

    static func parsed(_ bytes: UnsafeRawBufferPointer) -> Result<JSONTree, Refusal> {
        var builder = JSONTreeBuilder()
        let parser = pool.take()
        defer { pool.giveBack(parser) }
        guard parser.parse(ReadingParser.withoutByteOrderMark(bytes), into: &builder) else { return .failure(.notJSON) }
        return builder.count > valuesMax ? .failure(.tooManyValues) : .success(builder.root)
    }

    /// The last member of that name, or the element at that index.
    package subscript(key: String) -> JSONTree? {
        switch self {
        case .object(let members): members.last { $0.key == key }?.value
        case .array(let elements): Int(key).flatMap { elements.indices.contains($0) ? elements[$0] : nil }
        default: nil
        }
    }

    package subscript(path path: [String]) -> JSONTree? { path.reduce(self) { $0?[$1] } }

    package var text: String? { if case .text(let text) = self { text } else { nil } }
    package var members: [Member] { if case .object(let members) = self { members } else { [] } }
    /// The elements of an array; any other value counts as a list of itself.
    package var elements: [JSONTree] { if case .array(let elements) = self { elements } else { [self] } }
}

/// Assembles the values that the parser visits.
struct JSONTreeBuilder {
    private(set) var root = JSONTree.null
    private(set) var count = 0
    private var open: [(key: String, isObject: Bool, members: [JSONTree.Member])] = []

    mutating func add(_ value: starling_json_value, as key: starling_json_value) {
        if value.kind != .absent { count += 1 }
        guard count <= JSONTree.valuesMax else { return }
        let key = key.string
        switch value.kind {
        case .array, .object: open.append((key, value.kind == .object, []))
        case .absent:
            guard let (key, isObject, members) = open.popLast() else { return }
            append(isObject ? .object(members) : .array(members.map(\.value)), as: key)
        case .boolean: append(.boolean(value.number != 0), as: key)
        case .number: append(.number(value.number), as: key, digits: value.number.ulp > 1 ? value.written : nil)
        case .text: append(.text(value.string), as: key)
        case .null, .infinite, .not_finite, .broken_text: append(.null, as: key)
        }
    }

    private mutating func append(_ value: JSONTree, as key: String, digits: String? = nil) {
        guard !open.isEmpty else { return root = value }
        var member = JSONTree.Member(key: key, value: value)
        member.digits = digits
        open[open.count - 1].members.append(member)
    }
}

extension starling_json_value {
    /// Empty unless the value is a text.
    var string: String { kind == .text ? written : "" }

    fileprivate var written: String {
        String(decoding: UnsafeBufferPointer(start: text, count: Int(text_count)), as: UTF8.self)
    }
}
