import Testing
import starling

@Suite struct InvitationTests {
    private static let shared = [
        "STARLING_NAME": "first", "STARLING_GOSSIP": "10.0.0.1:7000", "STARLING_DATA_DIR": "/here",
        "STARLING_CLUSTER_KEY": "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=",
        "DATABASE_URL": "postgres://u:p@db/s?sslmode=require", "STARLING_LEASE": "redis://u:p@cache:6379/0",
        "STARLING_WEBHOOK": "https://a.example/", "STARLING_WEBHOOK_RULES": "night: only high",
    ]

    private func load(_ environment: [String: String]) throws -> SettingsLoader {
        try SettingsLoader(
            flags: [:], environment: environment, file: nil, readFile: { _ in [] }, hostName: "host", isTerminal: false,
            machine: { [] })
    }

    @Test func theSecondNodeGetsWhatAllShareAndNothingOfTheFirstMachine() throws {
        let first = try load(Self.shared)
        #expect(Invitation.obstacles(first.settings) == [])
        let lines = Invitation.assignments(first.settings, given: first.texts.mapValues(\.revealed))
        let given = try EnvironmentFile.parse(Array(lines.joined(separator: "\n").utf8), path: "b.env")
        let second = try load(given.merging(["STARLING_ADVERTISE": "10.0.0.2:7000"]) { first, _ in first }).settings
        #expect(second.join == [first.settings.gossip] && "\(second.gossip)" == "0.0.0.0:7000")
        #expect(second.store == first.settings.store && second.lease == first.settings.lease)
        #expect(second.clusterKeys == first.settings.clusterKeys && second.webhookRules == first.settings.webhookRules)
        #expect(second.name == "host" && second.dataDirectory != "/here")
    }

    @Test func aNodeWithItsDefaultsNamesAllFourObstacles() throws {
        let names = Invitation.obstacles(try load([:]).settings).map { $0.prefix { $0 != "=" && $0 != " " } }
        #expect(names == ["STARLING_GOSSIP", "STARLING_CLUSTER_KEY", "STARLING_STORE", "STARLING_LEASE"])
    }

    @Test(arguments: [
        ("STARLING_STORE", "postgres://u:p@localhost/s"), ("STARLING_STORE", "postgres:///s"),
        ("STARLING_STORE", "postgres://u@%2Frun%2Fpostgresql/s"), ("STARLING_LEASE", "redis://:p@127.0.0.1:6379/0"),
        ("STARLING_LEASE", "rediss://[::1]:6380"),
    ])
    func aServerOnLoopbackIsAnObstacle(name: String, address: String) throws {
        let obstacles = Invitation.obstacles(try load(Self.shared.merging([name: address]) { $1 }).settings)
        #expect(obstacles.count == 1 && obstacles.allSatisfy { $0.hasPrefix(name) })
    }
}
