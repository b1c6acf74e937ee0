import CSimdjson
import Synchronization

/// The C++ parser and the buffers that it reuses between bodies.
///
/// `@unchecked` is safe because the pool lends a parser to one caller at a time, and it has no thread affinity.
final class JSONParser: @unchecked Sendable {
    private let parser = starling_json_parser_create()

    deinit { starling_json_parser_destroy(parser) }

    func parse(
        _ body: UnsafeRawBufferPointer, as format: BodyFormat, into assembler: inout ReadingAssembler
    ) -> starling_json_outcome {
        let bytes = body.baseAddress?.assumingMemoryBound(to: UInt8.self)
        return withUnsafeMutablePointer(to: &assembler) { assembler in
            let visit: starling_json_visit = { context, message in
                guard let context, let message else { return }
                context.assumingMemoryBound(to: ReadingAssembler.self).pointee.accept(message.pointee)
            }
            switch format {
            case .json:
                return starling_json_parse_document(parser, bytes, body.count, assembler, visit)
            case .ndjson:
                starling_json_parse_lines(parser, bytes, body.count, assembler, visit)
                return starling_json_outcome(fault: .none, offset: 0)
            }
        }
    }
}

extension JSONParser {
    /// - Returns: whether the text is JSON.
    func parse(_ text: UnsafeRawBufferPointer, into builder: inout JSONTreeBuilder) -> Bool {
        withUnsafeMutablePointer(to: &builder) { builder in
            let bytes = text.baseAddress?.assumingMemoryBound(to: UInt8.self)
            return starling_json_parse_tree(parser, bytes, text.count, builder) { context, key, value in
                context?.assumingMemoryBound(to: JSONTreeBuilder.self).pointee.add(value, as: key)
            } == .none
        }
    }
}

/// A pool of idle parsers, which saves a busy node the allocations of creating one per body.
final class ParserPool: Sendable {
    /// Each idle parser retains up to about 3 MiB (`STARLING_JSON_KEPT_BYTES` of text, plus 4 bytes per token).
    static let idleCountMax = 8

    private let idle = Mutex<[JSONParser]>([])

    func take() -> JSONParser {
        idle.withLock { $0.popLast() } ?? JSONParser()
    }

    func giveBack(_ parser: JSONParser) {
        idle.withLock { idle in
            if idle.count < Self.idleCountMax { idle.append(parser) }
        }
    }
}
