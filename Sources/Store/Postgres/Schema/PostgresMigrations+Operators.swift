/// The `additions` that record operators' decisions.
extension PostgresMigrations {
    static let shelvingAuthors = (
        table: "alerts", column: "shelved_note",
        script: """
        ALTER TABLE alerts ADD COLUMN shelved_by text;
        ALTER TABLE alerts ADD COLUMN shelved_note text;
        CREATE INDEX alerts_accepted ON alerts (seen_at) WHERE accepted_through IS NOT NULL;
        """
    )

    /// See `KeptDevices`.
    static let keptDevices = (
        table: "devices", column: "kept", script: "ALTER TABLE devices ADD COLUMN kept timestamptz;"
    )
}
