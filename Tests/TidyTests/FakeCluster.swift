import Foundation
import Testing

/// A private copy of the `cluster/` scripts with stub programs. It tests how the scripts start, find, stop and report
/// on processes, not how a node behaves.
struct FakeCluster {
    let folder: URL
    /// The HTTP and gossip ports of node 0. The following ports, for the other nodes, were also free.
    let port: UInt16
    let gossipPort: UInt16
    private var environment: [String: String]

    /// A stub node that is ready at once and stops on SIGTERM. It sees all running nodes unless `FAKE_BLIND` is set.
    static let goodNode = """
        #!/bin/bash
        runs() { [[ -e $FAKE_NODES/$1 && -d /proc/$(cat "$FAKE_NODES/$1") ]]; }
        url=${!#}
        case $1 in
        health) runs "${url##*:}" ;;
        cluster)
            runs "${url##*:}" || exit 1
            for file in "$FAKE_NODES"/*; do
                [[ -z $FAKE_BLIND || ${file##*/} == "${url##*:}" ]] || continue
                if runs "${file##*/}"; then echo '{"status":"alive"}'; else echo '{"status":"dead"}'; fi
            done ;;
        node)
            echo "node $*"
            echo "store ${STARLING_STORE_FILE:-none}, lease ${STARLING_LEASE_FILE:-none}"
            trap 'echo bye; exit 0' TERM
            # From here on the node counts as ready.
            echo $$ >"$FAKE_NODES/${5##*:}"
            while :; do read -rt 1 <> <(:); done ;;
        simulate) echo "simulate $*"; trap 'exit 0' TERM; while :; do read -rt 1 <> <(:); done ;;
        esac
        """

    /// A stub node that fails at startup.
    static let badNode = """
        #!/bin/bash
        [[ $1 != health ]] || exit 1
        echo "cannot open the store"; exit 1
        """

    /// Whether the programs that `up --postgres` starts are installed.
    static var hasServers: Bool {
        let versions = (try? FileManager.default.contentsOfDirectory(atPath: "/usr/lib/postgresql")) ?? []
        let postgres = versions.contains {
            FileManager.default.isExecutableFile(atPath: "/usr/lib/postgresql/\($0)/bin/postgres")
        }
        return postgres && Tool.find("redis-server") != nil && Tool.find("psql") != nil
    }

    /// - Parameter folder: an empty folder.
    init(in folder: URL, program: String = goodNode) throws {
        self.folder = folder
        port = try LoopbackListener.freePorts(Self.nodesMax)
        gossipPort = try LoopbackListener.freePorts(Self.nodesMax, apartFrom: port)
        let manager = FileManager.default
        // `copyItem` also copies the owner, which fails in a tree of another user.
        let copy = try Tool.run("cp", ["-R", "cluster", folder.path], in: Repository.root)
        try #require(copy.status == 0, "\(copy.output)")
        for name in [".build/release", "bin", "nodes"] {
            try manager.createDirectory(at: folder.appending(path: name), withIntermediateDirectories: true)
        }
        environment = [
            "PATH": folder.appending(path: "bin").path + ":/usr/bin:/bin:/usr/sbin",
            "STARLING_RUN_DIR": folder.appending(path: "run").path,
            "STARLING_HTTP_BASE": "\(port)",
            "STARLING_GOSSIP_BASE": "\(gossipPort)",
            "FAKE_NODES": folder.appending(path: "nodes").path,
        ]
        try install(".build/release/starling", program)
        try install("bin/swift", "#!/bin/bash\n[[ $1 != --version ]] || echo 'Swift version 6.3.1 (fake)'\n")
        try install(
            "bin/dpkg-query",
            "#!/bin/bash\ncase $* in *Version*) echo \"${FAKE_VERSION:-99.1-1}\" ;; *) echo installed ;; esac\n")
        try install("bin/apt-get", "#!/bin/bash\necho 'apt-get must not be called' >&2\nexit 1\n")
    }

    /// The most nodes that a test starts.
    static let nodesMax: UInt16 = 4

    func install(_ path: String, _ text: String) throws {
        let file = folder.appending(path: path)
        try text.write(to: file, atomically: true, encoding: .utf8)
        try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: file.path)
    }

    mutating func set(_ name: String, to value: String?) {
        environment[name] = value
    }

    /// Runs a script and reads its output to the end. This blocks if the script leaves behind a process that holds the
    /// caller's output open.
    func run(_ script: String, _ arguments: String...) throws -> Tool.Result {
        try Tool.run(
            folder.appending(path: "cluster/\(script)").path, arguments, in: folder, environment: environment)
    }

    func read(_ path: String) throws -> String {
        try String(contentsOf: folder.appending(path: path), encoding: .utf8)
    }

    /// Waits until the file contains `text`. The scripts do not wait for a started process's first output.
    func waitUntil(_ path: String, says text: String) -> Bool {
        for _ in 0..<Self.looksMax {
            if (try? read(path))?.contains(text) == true { return true }
            _ = poll(nil, 0, Self.lookMilliseconds)
        }
        return false
    }

    private static let looksMax = 1_500
    private static let lookMilliseconds: Int32 = 20

    func exists(_ path: String) -> Bool {
        FileManager.default.fileExists(atPath: folder.appending(path: path).path)
    }

    /// The `--join` argument of a node's latest start, or nil if there was none.
    func joins(of index: UInt16) throws -> String? {
        let words = try read("run/n\(index).log").split { $0 == " " || $0 == "\n" }
        return words.lastIndex(of: "--join").map { String(words[$0 + 1]) }
    }

    /// The gossip addresses of all nodes but one.
    func gossip(allBut index: UInt16, of count: UInt16) -> String {
        (0..<count).filter { $0 != index }.map { "127.0.0.1:\(gossipPort + $0)" }.joined(separator: ",")
    }

    /// The process id that a pid file names.
    func pid(_ name: String) throws -> Int32? {
        Int32(try read("run/\(name).pid").split(separator: " ").first ?? "")
    }

    /// Runs `body` with a fake cluster, and stops whatever it left running.
    static func use(program: String = goodNode, _ body: (inout FakeCluster) throws -> Void) throws {
        try Tool.withFolder { folder in
            var cluster = try FakeCluster(in: folder, program: program)
            let own = cluster
            defer { _ = try? own.run("down") }
            try body(&cluster)
        }
    }
}
