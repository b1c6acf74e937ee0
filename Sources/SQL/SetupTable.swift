/// The table `setup`, which has at most one row.
package enum SetupTable {
    package static let addition = (
        table: "setup", column: "document",
        script: "CREATE TABLE setup (id integer PRIMARY KEY, revision bigint NOT NULL, document text NOT NULL)"
    )
}
