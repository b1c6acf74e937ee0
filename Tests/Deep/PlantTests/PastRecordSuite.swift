import Foundation
import Harness
import Testing

@testable import ProgramKit

/// A suite whose node gets readings of March 2025.
protocol PastRecordSuite {
    var place: NodeProcess.Place { get set }
    var node: NodeProcess { get set }
}

extension PastRecordSuite {
    /// 2025-03-01 00:00 UTC.
    static var start: Int { 1_740_787_200 }
    static var hour: Int { 3_600 }
    static var day: Int { 86_400 }
    static var march: String { "from=\(start)&to=\(start + 31 * day)" }

    var root: SetupClient { SetupClient.root(node) }

    static func place(in folder: TemporaryFolder) throws -> NodeProcess.Place {
        var place = try Nodes.place(in: folder, ["--time-zone", "UTC"])
        place.environment["STARLING_API_KEYS"] = "admin:\(SetupClient.rootKey)"
        return place
    }

    mutating func restart(with flags: [String] = []) throws {
        try Nodes.stop(node)
        place.moreArguments += flags
        node = try NodeProcess.ready(at: place)
    }

    func send(_ device: String, _ type: String = "t", _ readings: [(Int, Double)], query: String = "")
        throws
    {
        let messages = readings.map { SetupClient.message(device, $0, [(type, $1)]) }
        try root.must("POST", "/data" + query, "[\(messages.joined(separator: ","))]")
        try node.expect("the store has them") { try root.ask("GET", "/cluster").text.contains(#""pending":0,"#) }
    }

    func hourly(days: Int = 3, _ value: (Int) -> Double) -> [(Int, Double)] {
        (0..<24 * days).map { (Self.start + $0 * Self.hour, value($0)) }
    }

    func list(_ name: String, of path: String) throws -> [[String: Any]] {
        try #require(try root.must("GET", path)[name] as? [[String: Any]])
    }

    func corrections(_ place: String = "") throws -> [String] {
        try list("corrections", of: "/report?month=2025-03&place=\(place)").compactMap { $0["kind"] as? String }
    }

    func summed(_ figure: String, _ device: String, _ type: String = "t") throws -> [Double?] {
        try list("periods", of: "/history?device_id=\(device)&type=\(type)&every=1d&\(Self.march)").map {
            $0[figure] as? Double
        }
    }

    func logged(_ figure: String) throws -> [Double?] {
        try list("series", of: "/report?month=2025-03").flatMap { $0["days"] as? [[String: Any]] ?? [] }.map {
            $0[figure] as? Double
        }
    }
}
