/// The names under which one backend has prepared a node's polls (docs/develop/decisions/0083).
struct PreparedPolls {
    /// A backend keeps what it has prepared until it ends, also a statement that is forgotten here.
    private static let countMax = 64

    private var names: [String: String] = [:]
    private var count = 0

    /// - Returns: nil if the backend has too many. The caller must prepare a new one.
    mutating func name(of sql: String) -> (name: String, isNew: Bool)? {
        if let known = names[sql] { return (known, false) }
        guard count < Self.countMax else { return nil }
        count += 1
        let name = "starling_poll_\(count)"
        names[sql] = name
        return (name, true)
    }

    /// Call it after any failure. A prepared statement fails for good once a migration changes the type of its result.
    mutating func forget(_ sql: String) { names[sql] = nil }
}
