import Formats
import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Synchronization
import Telemetry

/// `POST /import`: does with the file in its body what `starling import` does.
///
/// Each request brings the file, so the node keeps nothing between them, and a balancer may choose any node.
extension Handlers {
    private enum Action: String { case preview, `import`, undo }

    func postImport(_ call: Call) async throws -> Answer {
        let query = try call.query()
        guard let action = Action(rawValue: query.text("action") ?? "preview") else {
            throw Problem.badParameter("action", "must be preview, import or undo")
        }
        guard let read = settings.uploads else { throw Problem.notFound("this node reads no files") }
        guard let turn = ImportTurn(at: importing) else {
            throw Problem.retryLater(
                .overloaded, "the node is busy with another file: try again when that is done",
                seconds: HTTPLimits.retryAfterSeconds)
        }
        defer { withExtendedLifetime(turn) {} }
        let content = await read(try await upload(call, query, needsReadings: action != .preview))
        guard action != .preview else { return try await preview(of: content) }
        let question = action == .undo ? content.question : content.question(beside: node.names)
        if let question { throw Problem(kind: .conflict, detail: question) }
        var answer = Answer(
            headers: [.contentType: MediaType.ndjson, .cacheControl: "no-store", .accelBuffering: "no"],
            body: .stream { stream in
                defer { withExtendedLifetime(turn) {} }
                var run = ImportRun(content, for: call.caller, on: self, telling: stream)
                try await run.perform(isUndo: action == .undo)
            })
        answer.isCompressible = false
        return answer
    }

    private func upload(_ call: Call, _ query: Query, needsReadings: Bool) async throws -> Upload {
        var options: [(name: String, value: String)] = []
        for name in Upload.singleOptions + Upload.repeatedOptions {
            guard let text = query.text(name.replacing("-", with: "_")), !text.isEmpty else { continue }
            let values = Upload.repeatedOptions.contains(name) ? text.split(separator: "|").map(String.init) : [text]
            options += values.map { (name, $0) }
        }
        // With a column of devices, the option selects rows of the file.
        if !options.contains(where: { $0.name == "device-column" }), options.first?.name == "device" {
            options[0].value = try id(ofDevice: options[0].value)
        }
        let (skipsBadRows, name) = (try query.flag("skip_bad_rows"), query.text("name") ?? "")
        return Upload(
            name: name,
            bytes: try await body(call, of: ["application/octet-stream"], bytesMax: HTTPLimits.uploadBytesMax),
            options: options, skipsBadRows: skipsBadRows, localZone: query.text("local_zone"),
            needsReadings: needsReadings)
    }

    /// The id of the device that has exactly this name. Any other text is an id, since an import may start a device.
    private func id(ofDevice text: String) throws(Problem) -> String {
        let named = node.names.devices.filter { $0.value.name == text }.map(\.key.text)
        guard named.count <= 1 else {
            throw .badParameter("device", "is the name of \(named.sorted().abridged): give one of these ids")
        }
        return named.first ?? text
    }
}

/// Lets a node read one file at a time, which bounds its memory. The turn ends with this object.
final class ImportTurn: Sendable {
    final class Door: Sendable {
        fileprivate let isTaken = Atomic(false)
    }

    private let door: Door

    init?(at door: Door) {
        guard !door.isTaken.exchange(true, ordering: .acquiring) else { return nil }
        self.door = door
    }

    deinit { door.isTaken.store(false, ordering: .releasing) }
}
