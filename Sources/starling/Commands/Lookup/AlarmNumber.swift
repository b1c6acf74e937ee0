import Formats
import Foundation
import Ports
import Telemetry

/// The eight digits by which a message names its alarm: `Alarm 5c1e09ab, high priority, since …`.
struct AlarmNumber: Equatable {
    private static let digitsCount = 8

    let text: String

    /// - Returns: nil for any other text, such as an alarm's id.
    init?(_ typed: String) {
        text = typed.trimmingCharacters(in: .whitespaces.union(["#", ","])).lowercased()
        guard text.utf8.count == Self.digitsCount, text.allSatisfy(\.isHexDigit) else { return nil }
    }

    /// - Parameter id: As `GET /alarms` gives it.
    init(ofAlarm id: String) {
        var hash = FNV1a()
        hash.combine((AlertID(address: id)?.text ?? id).utf8)
        text = String(hash.text.prefix(Self.digitsCount))
    }

    /// - Returns: nil if none has this number.
    func id(among ids: [String]) throws -> String? {
        let found = ids.filter { AlarmNumber(ofAlarm: $0) == self }
        guard found.count <= 1 else {
            throw Failure("\(found.count) alarms have the number \(text): \(found.abridged). Give the id")
        }
        return found.first
    }

    /// The current alarms are asked first, because the list of all is longer and may be cut.
    func id(at url: String) async throws -> String {
        struct Row: Decodable { let id: String }
        for path in ["/alarms", "/alarms?state=all"] {
            let rows: [Row] = try await NodeClient.list(path, from: url)
            if let id = try id(among: rows.map(\.id)) { return id }
        }
        throw Failure("no alarm has the number \(text); compare it with the message, or see 'starling alarms'")
    }
}
