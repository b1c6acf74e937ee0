import Formats
import Foundation
import HTTPClient
import Telemetry

/// Finds the device that a person means by an id or a name.
enum DeviceLookup {
    /// A row of `GET /names`.
    struct Named: Decodable {
        let device_id: String
        var name: String?
        var place: String?
        var replaced_by: String?

        var text: String {
            let words = [name, place].compactMap(\.self).joined(separator: ", ")
            return words.isEmpty ? device_id : "\(device_id) (\(words))"
        }
    }

    enum Found: Equatable {
        case device(String)
        /// With the devices whose id or name contains the text.
        case unknown(similar: [String])
    }

    static let help = "A device is given by its id or by its name."

    /// An id wins over a name, and a name as it is written over one in another letter case. A sensor wins over the one it replaced.
    /// - Throws: `Failure` if several devices have that name.
    static func match(_ text: String, among devices: [Named]) throws -> Found {
        if devices.contains(where: { $0.device_id.utf8.elementsEqual(text.utf8) }) { return .device(text) }
        let wanted = folded(text)
        let named = devices.filter { $0.name.map(folded) == wanted }
        let alike = named.filter { old in old.replaced_by == nil || !named.contains { $0.device_id == old.replaced_by }
        }
        let exact = alike.filter { $0.name == text }
        let found = exact.isEmpty ? alike : exact
        guard found.count <= 1 else {
            throw Failure("\(found.count) devices are called '\(text)': \(found.map(\.text).abridged). Give the id")
        }
        if let device = found.first { return .device(device.device_id) }
        let similar = devices.filter { folded($0.device_id).contains(wanted) || folded($0.name ?? "").contains(wanted) }
        return .unknown(similar: similar.map(\.text))
    }

    /// The text without the differences of letter case and blanks.
    static func folded(_ text: String) -> String {
        text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    /// The text counts as an id if the key may act but not read, or if the node runs 0.1, which has no names.
    static func find(_ text: String, at url: String) async throws -> Found {
        if DeviceID(text) != nil {
            let (status, body) = try await NodeClient.get(path(of: text), from: url)
            if status == 200 || status == 403 { return .device(text) }
            guard status == 404 else { throw NodeClient.failure(status, body, from: url) }
        }
        let (status, body) = try await NodeClient.ask(.get, "/names", of: url, seconds: NodeClient.listSecondsMax)
        if status == 404 || status == 403 { return .device(text) }
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        return try match(text, among: try NodeClient.decode([Named].self, body, from: url))
    }

    /// The id of a device that must exist.
    static func id(of text: String, at url: String) async throws -> String {
        switch try await find(text, at: url) {
        case .device(let id): return id
        case .unknown(let similar): throw Failure(unknown(text, similar: similar))
        }
    }

    /// For settings that may precede their device: an unknown text is taken as an id, with a warning.
    static func id(ofPossiblyNew text: String, at url: String) async throws -> String {
        switch try await find(text, at: url) {
        case .device(let id): return id
        case .unknown(let similar):
            StandardError.put("Warning: \(unknown(text, similar: similar)). It is taken as the id of a future device.")
            return text
        }
    }

    static func unknown(_ text: String, similar: [String]) -> String {
        let hint = similar.isEmpty ? "" : "Did you mean \(similar.abridged)? "
        return "no device has the id or name '\(text)'. \(hint)'starling devices' lists them"
    }

    /// The id travels in the query, because a path loses ids such as `..`.
    static func path(of id: String, _ action: String = "") -> String {
        "/devices/-\(action)" + NodeClient.query([("device_id", id)])
    }
}
