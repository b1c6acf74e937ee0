import Foundation
import HTTPServer
import HTTPTypes
import Testing

@testable import HTTPAPI

@Suite struct PageEditsTests {
    @Test func thePageTriesEveryEditFirstAndNothingElse() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../Sources/Dashboard/live/edits.js")
        let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
        let patterns = try lines.filter { $0.hasPrefix("  /^") }.map { try Regex(String($0.dropFirst(3).dropLast(2))) }
        for (route, row) in RouteTable.rows {
            let isTried = patterns.contains { route.template.contains($0) }
            for method in route.methods where method != .get {
                guard let action = row.action(of: method) else { continue }
                #expect((action.effect != nil) == isTried, "\(method) \(route.template)")
            }
        }
    }
}
