import CSimdjson
import Telemetry

/// The distinct names of one kind in a body, checked on first sight and numbered from 0.
struct NamePool<Name: ByteName> {
    private(set) var names: [Name] = []
    private(set) var hashes: [UInt64] = []
    private var table = NameTable()
    /// Predicts the next name from the one that followed last time. Fleets report in rounds and devices list metrics in
    /// a fixed order, so a known name usually costs only one comparison.
    private var followers: [Int] = []
    private var last = 0
    private let hash = NameHash(secret: NameHash.processSecret)
    private let bytesMax = Name.utf8CountMax

    init(reserving count: Int) {
        hashes.reserveCapacity(count)
        names.reserveCapacity(count)
        followers.reserveCapacity(count)
        table.reserve(count)
    }

    mutating func index(of value: starling_json_value) -> Result<Int, NameFault> {
        guard value.kind == .text else { return .failure(.kind(value.kind)) }
        return index(ofUTF8: UnsafeRawBufferPointer(start: value.text, count: Int(value.text_count)))
    }

    mutating func index(of text: String) -> Result<Int, NameFault> {
        var text = text
        return text.withUTF8 { index(ofUTF8: UnsafeRawBufferPointer($0)) }
    }

    /// - Precondition: The bytes are valid UTF-8.
    mutating func index(ofUTF8 bytes: UnsafeRawBufferPointer) -> Result<Int, NameFault> {
        // Check the length before hashing, since a name may be as long as the body.
        guard bytes.count <= bytesMax else { return .failure(.tooLong(bytes.count, max: bytesMax)) }
        if !names.isEmpty, table.isName(followers[last], equalTo: bytes) {
            last = followers[last]
            return .success(last)
        }
        let hash = hash(bytes)
        if let index = table.index(of: bytes, hash: hash) {
            followers[last] = index
            last = index
            return .success(index)
        }
        guard !bytes.isEmpty else { return .failure(.empty) }
        let text = String(decoding: bytes, as: UTF8.self)
        guard let name = bytes.isPrintableASCII ? Name(unchecked: text) : Name(text) else { return .failure(.control) }
        table.add(bytes, hash: hash)
        names.append(name)
        hashes.append(hash)
        followers.append(0)
        followers[last] = names.count - 1
        last = names.count - 1
        return .success(last)
    }
}

/// Why a name is invalid.
enum NameFault: Error {
    case kind(starling_json_kind)
    case empty
    case tooLong(Int, max: Int)
    case control

    var reason: String {
        switch self {
        case .kind(.absent): "is missing"
        case .kind(.broken_text): "contains half of a surrogate pair (\\uD800 to \\uDFFF), which is not a character"
        case .kind(let kind): "must be a string, not \(kind.noun)"
        case .empty: "is empty"
        case .tooLong(let count, let max): "has \(count) bytes of UTF-8, more than \(max)"
        case .control: "contains a control character"
        }
    }
}
