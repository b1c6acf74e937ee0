extension ChildProcess {
    /// Starts a server under a shell that ends it when the returned object is released or this process exits, for
    /// whatever reason. The shell notices either by its socket to this process.
    /// - Parameters:
    ///   - signal: A shell starts background commands with INT and QUIT ignored, so these two end only a server that
    ///     installs handlers for them.
    ///   - folder: The shell removes it if this process is gone when the server ends.
    package static func server(
        _ command: [String], endedBy signal: String = "KILL", output: String, removing folder: String = ""
    ) throws -> ChildProcess {
        let watch = """
            folder=$1; shift; "$@" 3>&- & server=$!
            { read -r end <&3; kill -\(signal) $server; } 2>/dev/null & watcher=$!
            wait $server; code=$?; kill $watcher 2>/dev/null
            kill -0 $PPID 2>/dev/null || rm -rf "$folder"
            exit $code
            """
        return try ChildProcess("/bin/sh", ["-c", watch, "sh", folder] + command, output: output)
    }
}
