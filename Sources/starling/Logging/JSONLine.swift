import Logging
import Telemetry

/// A log record as one JSON object on one line: `time`, `level`, `logger`, `message`, and `metadata` if there is any.
package enum JSONLine {
    package static func bytes(_ record: LogLine) -> [UInt8] {
        var json = JSONWriter(capacity: 160 + record.message.utf8.count, isForTerminals: true)
        json.object { json in
            json.member("time", record.time.description)
            json.member("level", record.level.rawValue)
            json.member("logger", record.label)
            json.member("message", record.message)
            guard !record.metadata.isEmpty else { return }
            json.key("metadata")
            write(record.metadata, depth: 0, to: &json)
        }
        json.endLine()
        return json.bytes
    }

    /// Metadata nested deeper than this is printed as one string.
    static let depthMax = 8

    private static func write(
        _ pairs: [(key: String, value: Logger.MetadataValue)], depth: Int, to json: inout JSONWriter
    ) {
        json.object { json in
            for pair in pairs {
                json.key(text: pair.key)
                write(pair.value, depth: depth + 1, to: &json)
            }
        }
    }

    private static func write(_ value: Logger.MetadataValue, depth: Int, to json: inout JSONWriter) {
        guard depth < depthMax else { return json.value(value.description) }
        switch value {
        case .string(let text): json.value(text)
        case .stringConvertible(let convertible): json.value(convertible.description)
        case .dictionary(let dictionary): write(dictionary.sorted { $0.key < $1.key }, depth: depth, to: &json)
        case .array(let values): json.array(values) { write($1, depth: depth + 1, to: &$0) }
        }
    }
}
