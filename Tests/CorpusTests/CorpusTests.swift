import Foundation
import Testing

/// Passes the fuzzers' corpus through the fuzzers' checks, on the program's own modules (docs/develop/fuzzing.md).
@Suite(.serialized) struct CorpusTests {
    @Test func everyFolderHasACheck() throws {
        let folders = try Corpus.names(in: Corpus.root)
        #expect(folders.filter { FuzzChecks.byName[$0] == nil } == [])
    }

    /// A check reports a fault by a trap, so each runs in a process of its own.
    @Test(arguments: FuzzChecks.byName.keys.sorted())
    func everyInputPasses(check: String) async throws {
        try #require(!Corpus.inputs(of: check).isEmpty, "the corpus of \(check) is empty")
        let log = FileManager.default.temporaryDirectory.appending(path: "corpus-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: log) }
        let passed = await #expect(processExitsWith: .success) { [check = check as String, log = log as String] in
            try Corpus.run(check, log: log)
        }
        guard passed == nil else { return }
        let output = String(decoding: try Data(contentsOf: URL(filePath: log)), as: UTF8.self)
        Issue.record("\(check) fails on \(output)")
    }
}

private enum Corpus {
    static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .appending(path: "Fuzz/Corpus")

    /// Ends a check that hangs, so that its input is named too.
    private static let inputSecondsMax: UInt32 = 300

    static func names(in folder: URL) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { !$0.hasPrefix(".") }.sorted()
    }

    static func inputs(of check: String) throws -> [URL] {
        let folder = root.appending(path: check)
        return try names(in: folder).map { folder.appending(path: $0) }
    }

    /// - Parameter log: a file that gets the path of the current input, and then the message of a trap.
    static func run(_ name: String, log: String) throws {
        let check = try #require(FuzzChecks.byName[name])
        try #require(dup2(open(log, O_WRONLY | O_CREAT | O_APPEND, 0o600), STDERR_FILENO) >= 0)
        for input in try inputs(of: name) {
            try FileHandle.standardError.truncate(atOffset: 0)
            try FileHandle.standardError.write(contentsOf: Data((input.path + "\n").utf8))
            alarm(inputSecondsMax)
            try [UInt8](Data(contentsOf: input)).withUnsafeBytes { check.run($0) }
        }
    }
}
