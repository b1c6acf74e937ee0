import HTTPServer
import HTTPTypes
import Testing

@testable import HTTPAPI
@testable import YearKit

@Suite struct YearRoutesTests {
    private static let ofSources = "it changes where readings come from, and a watched series that stops is a silence"
    private static let ofSessions = "it changes how a person signs in, and no limit, receiver or right"
    private static let touchingNoWatch = [
        "PUT /broker": ofSources, "DELETE /broker": ofSources, "POST /modbus/links": ofSources,
        "DELETE /modbus/links": ofSources, "POST /people/{name}/invitation": ofSessions,
        "DELETE /people/{name}/sessions": ofSessions,
        "PATCH /settings": "it refuses to remove the mail server of a receiver, and its other settings choose nobody",
        "PUT /phone": "it adds a receiver or gives one a new address, and takes no alarm from any",
    ]

    @Test func everyRouteThatEditsThePlantIsAnActOfTheYear() {
        let editing = RouteTable.rows.values.flatMap { row in
            [HTTPRequest.Method.get, .post, .put, .patch, .delete].filter { row.action(of: $0)?.effect != nil }
                .map { "\($0.rawValue) \(row.route.template)" }
        }
        var known = Set(Self.touchingNoWatch.keys)
        for seed in UInt64(1)...300 where !known.isSuperset(of: editing) {
            var script = Script.opening
            for step in Step.schedule(seed: seed, count: 24) { script.take(step) }
            known.formUnion(script.moves.compactMap { $0.act.route })
        }
        #expect(known.symmetricDifference(editing) == [], "add an act to Tests/YearKit, or a reason to this test")
    }
}
