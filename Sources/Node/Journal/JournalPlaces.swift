import Foundation
import Plant
import Ports
import Telemetry

extension [JournalEntry] {
    /// The entries with today's paths. Their rows keep the paths with which they were written.
    func followingPlaces(in plant: PlantState) -> Self {
        lazy var history = PlaceHistory(plant)
        return map { entry in
            // Work is a setting, which has moved with its place.
            guard entry.kind != .work else { return entry }
            var new = entry
            new.place = entry.place.map { history.today($0, of: entry.remark.at) }
            if entry.kind == .view {
                new.link = entry.link.map { Self.query($0) { history.today($0, of: entry.remark.at) } }
            }
            return new
        }
    }

    private static func query(_ text: String, withPath today: (String) -> String) -> String {
        let name = "place="
        return text.components(separatedBy: "&").map { item -> String in
            guard item.hasPrefix(name),
                let path = item.dropFirst(name.count).replacingOccurrences(of: "+", with: " ").removingPercentEncoding,
                today(path) != path, let new = today(path).addingPercentEncoding(withAllowedCharacters: .alphanumerics)
            else { return item }
            return name + new
        }.joined(separator: "&")
    }
}
