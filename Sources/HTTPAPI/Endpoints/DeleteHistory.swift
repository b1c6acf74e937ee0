import Gate
import HTTPServer
import NIOCore
import Ports
import Telemetry

/// Removes readings of one series for good.
extension Handlers {
    /// `DELETE /history`: all readings of a span.
    func deleteHistory(_ call: Call) async throws -> Answer {
        let query = try call.query()
        for name in ["from", "to"] where query.text(name) == nil {
            throw Problem.badParameter(name, "is missing: give both ends of the span, since there is no undo")
        }
        let range = try range(of: query)
        do {
            let choice = ReadingChoice(range.series, in: range.from..<range.to)
            return Self.answer(deleted: try await node.records.delete(choice, by: call.caller.name))
        } catch {
            throw problem(of: error)
        }
    }

    /// `POST /history/remove`: the readings with the listed times and values.
    func postRemove(_ call: Call) async throws -> Answer {
        let series = try range(of: call.query()).series
        let keys = try Self.keys(in: try await body(call, of: ["text/csv"], bytesMax: HTTPLimits.removalBytesMax))
        do {
            return Self.answer(
                deleted: try await node.records.delete(ReadingChoice(series, keys: keys), by: call.caller.name))
        } catch {
            guard error.code == .unknownSeries else { throw problem(of: error) }
            return Self.answer(deleted: 0)
        }
    }

    /// Also reads an export, which has a heading and more columns.
    private static func keys(in body: ByteBuffer) throws(Problem) -> Set<ReadingChoice.Key> {
        var keys: Set<ReadingChoice.Key> = []
        let lines = String(buffer: body).split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (index, line) in lines.enumerated() where !line.isEmpty {
            let cells = line.split(separator: ",", maxSplits: 2).map { String($0.trimmingSpaces) }
            if index == 0, cells.first?.hasSuffix("timestamp") == true { continue }
            guard cells.count >= 2, let time = Instant(rfc3339: cells[0]), let value = Double(cells[1]), value.isFinite
            else {
                throw .badRequest("line \(index + 1) must be like 2026-11-22T15:04:05Z,21.5; nothing was deleted")
            }
            keys.insert(ReadingChoice.Key(time: time, value: value))
        }
        return keys
    }

    private static func answer(deleted count: Int) -> Answer {
        var json = JSONWriter()
        json.object { json in
            json.key("deleted")
            json.value(count)
        }
        return Answer(json: json)
    }
}
