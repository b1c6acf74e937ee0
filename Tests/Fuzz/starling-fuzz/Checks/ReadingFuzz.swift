import Formats
import Foundation
import Telemetry

/// Fuzzes `POST /data` bodies: JSON, or NDJSON if the first byte is odd. Results must satisfy their invariants, accepted
/// readings must round-trip, and Foundation must agree on whether the input is JSON.
enum ReadingFuzz: FuzzCheck {
    static let receivedAt = Instant(microseconds: 1_800_000_000_000_000)
    static let parser = ReadingParser()

    static func parse(_ bytes: UnsafeRawBufferPointer, as format: BodyFormat) -> Result<ParsedReadings, BodyError> {
        var stamps = receivedAt.microseconds
        return Result { () throws(BodyError) in
            try parser.parse(bytes, as: format, receivedAt: receivedAt) {
                stamps += 1
                return Instant(microseconds: stamps)
            }
        }
    }

    static func parse(_ text: some Sequence<UInt8>, as format: BodyFormat) -> Result<ParsedReadings, BodyError> {
        Array(text).withUnsafeBytes { parse($0, as: format) }
    }

    static func checkRules(_ parsed: ParsedReadings) {
        precondition(
            parsed.errors.count == min(parsed.rejected, ParsedReadings.errorsCountMax),
            "\(parsed.rejected) rejected, \(parsed.errors.count) errors")
        let latest = receivedAt.advanced(byMicroseconds: ReadingParser.futureMicrosecondsMax)
        for index in 0..<parsed.batch.count {
            let reading = parsed.batch[index]
            precondition(reading.value.isFinite && reading.value.bitPattern != (-0.0).bitPattern, "\(reading)")
            precondition(reading.time >= ReadingParser.earliestTime && reading.time <= latest, "\(reading)")
            precondition(DeviceID(reading.series.device.text) != nil, "\(reading)")
            precondition(Metric(reading.series.metric.text) != nil, "\(reading)")
        }
        precondition(Set(parsed.batch.series).count == parsed.batch.series.count, "a series stands twice")
    }

    /// Checks that accepted readings round-trip, both as a JSON array and as NDJSON.
    static func checkAgain(_ batch: ReadingBatch) {
        let messages = (0..<batch.count).map { JSONText.message(batch[$0]) }
        let texts = [
            (messages.joined(separator: "\n"), BodyFormat.ndjson),
            (" [" + messages.joined(separator: " ,\n") + "] ", .json),
        ]
        for (text, format) in texts {
            guard case .success(let again) = parse(text.utf8, as: format) else {
                preconditionFailure("refused: \(text)")
            }
            precondition(again.batch == batch && again.rejected == 0, "from \(text): \(again), not \(batch)")
        }
    }

    /// Whether Foundation parses the input. Zero bytes are excluded, because they make it try encodings other than UTF-8.
    static func isJSON(_ bytes: UnsafeRawBufferPointer) -> Bool {
        guard !bytes.contains(0) else { return false }
        return (try? JSONSerialization.jsonObject(with: Data(bytes), options: .fragmentsAllowed)) != nil
    }

    /// Replaces each non-finite literal with 0. Our parser accepts them in any letter case, and Foundation accepts none.
    /// The replacement is harmless inside a string without escapes.
    static func withFiniteNumbers(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        let words = ["infinity", "inf", "nan"].map { Array($0.utf8) }
        var (rest, text) = (bytes[...], [UInt8]())
        while let byte = rest.first {
            let word = words.first { rest.starts(with: $0) { $0 | 0x20 == $1 } }
            text.append(word == nil ? byte : UInt8(ascii: "0"))
            rest = rest.dropFirst(word?.count ?? 1)
        }
        return text
    }

    /// Whether the parsers may disagree. Only ours tolerates numbers that overflow a double, lone surrogates and more than
    /// 512 levels of nesting: it rejects the one message, not the body.
    static func mayDiffer(_ bytes: UnsafeRawBufferPointer) -> Bool {
        let text = bytes.lazy
        return text.contains { $0 == UInt8(ascii: "\\") || $0 | 0x20 == UInt8(ascii: "e") }
            || text.count { $0 == UInt8(ascii: "[") || $0 == UInt8(ascii: "{") } >= 500 || bytes.count > 300
    }

    /// Foundation accepts `[1,]`, which RFC 8259 does not allow.
    static func hasTrailingComma(_ bytes: UnsafeRawBufferPointer) -> Bool {
        var isAfterComma = false
        for byte in bytes {
            switch byte {
            case UInt8(ascii: ","): isAfterComma = true
            case UInt8(ascii: "]"), UInt8(ascii: "}"): if isAfterComma { return true }
            case 0x20, 0x09, 0x0A, 0x0D: break
            default: isAfterComma = false
            }
        }
        return false
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        let format: BodyFormat = first & 1 == 0 ? .json : .ndjson
        let result = parse(rest, as: format)
        switch result {
        case .success(let parsed):
            precondition(!parsed.batch.isEmpty, "accepted nothing")
            checkRules(parsed)
            checkAgain(parsed.batch)
        case .failure(.nothingAcceptable(let parsed)):
            precondition(parsed.batch.isEmpty, "refused \(parsed.batch.count) readings that are good")
            checkRules(parsed)
        case .failure(.syntax(let text)):
            precondition(format == .json && text.contains("at byte"), "\(text)")
            precondition(hasTrailingComma(rest) || !isJSON(rest), "Foundation reads it, and here: \(text)")
            return
        case .failure(.empty): return
        case .failure(.tooLarge): preconditionFailure("\(rest.count) bytes are too many")
        }
        if format == .json, !mayDiffer(rest) {
            precondition(withFiniteNumbers(rest).withUnsafeBytes(isJSON), "Foundation refuses what is accepted here")
        }
    }
}
