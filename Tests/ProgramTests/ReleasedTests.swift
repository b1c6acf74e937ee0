import Foundation
import Harness
import Testing

@testable import ProgramKit

/// Tests that this version reads all data of a released version and keeps its whole interface. `STARLING_RELEASED`
/// names the folder with that version's data and the comparison scripts. Without it the tests are skipped.
@Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.releasedData, .python))
struct ReleasedTests {
    private static let limit = Duration.seconds(240)

    /// Runs a Python check, which must report what it compared. Nothing is written to the release folder.
    private func python(_ arguments: [String]) throws {
        let program = try #require(Programs.find("python3"), "install python3")
        let result = try ChildProcess.run(program, ["-B"] + arguments, limit: Self.limit)
        #expect(result.exit == .code(0) && result.output.contains(" compared"), "\(result.output)\(result.errors)")
    }

    @Test(arguments: ["open_stored.py", "interface_kept.py"]) func theProgramPasses(_ check: String) throws {
        try python([try #require(Inputs.released) + "/" + check, try Programs.starling()])
    }

    /// Compares a node's responses with those recorded when the dump was made, as `open_stored.py` does for files.
    private static let comparison = """
        import json, sys
        folder, expected, node = sys.argv[1:]
        sys.path.insert(0, folder)
        from open_stored import facts
        wanted, found, lost = json.load(open(expected)), facts(node), []
        for part, rows in wanted.items():
            if isinstance(rows, dict):
                lost += [f"{part}: {name}: {found[part].get(name)}, not {row}"
                         for name, row in rows.items() if found[part].get(name) != row]
            else:
                lost += [f"{part}: {row}" for row in rows if row not in found[part]]
        print(len(wanted["series"]), "series compared", *lost, sep="\\n")
        sys.exit(bool(lost) or not wanted["series"])
        """

    @Test(.needs(.xz, .postgres))
    func aDumpOfPostgreSQLOpensWhole() throws {
        let released = try #require(Inputs.released)
        let suffix = "-postgres.sql.xz"
        let dumps = try FileManager.default.contentsOfDirectory(atPath: released).filter { $0.hasSuffix(suffix) }
        try #require(!dumps.isEmpty, "no dump in \(released)")
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        for dump in dumps {
            let path = "\(released)/\(dump)"
            let text = try ChildProcess.run(try #require(Programs.find("xz"), "install xz-utils"), ["-dc", path])
            try #require(text.exit == .code(0), "\(text.errors)")
            let database = try server.database()
            try server.script(text.output, in: database)
            let folder = try TemporaryFolder()
            var place = try Nodes.place(in: folder, ["--delete-after", "never", "--train-every", "never"])
            place.store = server.address(database)
            let node = try NodeProcess.ready(at: place)
            let expected = String(path.dropLast(".sql.xz".count)) + ".json"
            try python(["-c", Self.comparison, released, expected, "http://127.0.0.1:\(node.port)"])
            try Nodes.stop(node)
        }
    }
}
