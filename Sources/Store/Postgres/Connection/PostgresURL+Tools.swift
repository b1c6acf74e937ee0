extension PostgresURL {
    /// The servers' names or addresses; empty text for libpq's default.
    package var hosts: [String] { addresses.map { $0.host ?? "" } }

    /// The same server for programs such as `pg_dump`. The password is separate, because all users can read arguments.
    package var forTools: (connectionString: String, password: String?) {
        var options = options
        TrustedRoots.complete(&options)
        let password = options.removeValue(forKey: "password")
        options["sslpassword"] = nil
        let pairs = options.sorted { $0.key < $1.key }.map { keyword, value in
            "\(keyword)='\(value.replacing("\\", with: "\\\\").replacing("'", with: "\\'"))'"
        }
        return (pairs.joined(separator: " "), password)
    }
}
