import Foundation
import Testing

/// `cluster/up` skips the build when an installed program is at least as new as the tree.
@Suite(.timeLimit(.minutes(2)), .needs("git")) struct InstalledProgramTests {
    private static let committedAt = 1_700_000_000

    private func shell(_ script: String, _ cluster: FakeCluster) throws {
        let date = "\(Self.committedAt) +0000"
        let environment = [
            "PATH": "/usr/bin:/bin", "GIT_AUTHOR_DATE": date, "GIT_COMMITTER_DATE": date, "GIT_AUTHOR_NAME": "a",
            "GIT_COMMITTER_NAME": "a", "EMAIL": "a@example.org",
        ]
        let result = try Tool.run("bash", ["-ec", script], in: cluster.folder, environment: environment)
        try #require(result.status == 0, "\(result.output)")
    }

    /// A tree whose one commit is also the source of the program in `PATH`.
    private func install(in cluster: FakeCluster) throws {
        try shell(
            """
            mkdir Sources opt && echo 1 >Sources/a && echo 1 >Package.swift
            git init -q . && git add Sources Package.swift && git commit -qm one
            cp .build/release/starling opt/ && ln -s ../opt/starling bin/starling
            bash -c 'source cluster/lib.sh && describe_source' >opt/SOURCE
            """, cluster)
    }

    @Test func everyScriptUsesTheInstalledProgramAndNeedsNoCompiler() throws {
        try FakeCluster.use { cluster in
            try install(in: cluster)
            try shell("rm -r .build bin/swift && echo 1 >README && git add README && git commit -qm text", cluster)
            let up = try cluster.run("up", "1", "--detach", "--devices", "0")
            #expect(up.status == 0 && up.output.contains("/opt/starling"), "\(up.output)")
            #expect(try cluster.run("add").status == 0)
        }
    }

    private static let foreign = "sed -i -e 's/^commit=./commit=x/' -e 's/^sources=./sources=x/' opt/SOURCE"

    @Test(arguments: [
        ("echo 2 >Sources/a", false), ("echo 2 >Sources/b", false), ("echo 2 >Sources/a; git commit -qam two", false),
        ("rm opt/SOURCE", false), ("\(foreign); sed -i s/^time=.*/time=\(committedAt - 1)/ opt/SOURCE", false),
        ("\(foreign); sed -i s/^time=.*/time=\(committedAt + 1)/ opt/SOURCE", true),
    ])
    func aNewerTreeIsBuilt(change: String, isInstalledUsed: Bool) throws {
        try FakeCluster.use { cluster in
            try install(in: cluster)
            try shell(change, cluster)
            let up = try cluster.run("up", "1", "--detach", "--devices", "0")
            #expect(up.status == 0 && up.output.contains("Building") != isInstalledUsed, "\(up.output)")
        }
    }
}
