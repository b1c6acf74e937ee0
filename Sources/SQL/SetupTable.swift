package import Ports

/// The table `setup`, which has at most one row.
package enum SetupTable {
    package static let addition = (
        table: "setup", column: "document",
        script: "CREATE TABLE setup (id integer PRIMARY KEY, revision bigint NOT NULL, document text NOT NULL)"
    )
}

extension SQLStore {
    package func setup(known: StoredSetup?) async throws(StoreError) -> StoredSetup? {
        try await read("reading the set-up") { connection in
            try connection.select(
                "SELECT revision, CASE WHEN revision = $1 THEN NULL ELSE document END FROM setup WHERE id = 1",
                [.int64(known?.revision)]
            ) { $0.isNull(1) ? known : StoredSetup(revision: $0.int64(0), document: $0.text(1)) }.first
        }
    }

    package func replace(setup old: Int64?, with new: StoredSetup, reason: String?) async throws(StoreError) -> Bool {
        try await write("changing the set-up") { connection in
            let changed = try connection.run(
                """
                INSERT INTO setup (id, revision, document) VALUES (1, $1, $2)
                ON CONFLICT (id) DO UPDATE SET revision = excluded.revision, document = excluded.document
                WHERE setup.revision = $3
                """, [.int64(new.revision), .text(new.document), .int64(old)])
            if changed > 0, let reason { try connection.audit(.setup, job: AuditRow.operatorJob, reason, nil) }
            return changed > 0
        }
    }
}
