// German for the troubles of a database.

export const store = {
  "nothing is stored: timescaledb.license = apache refuses readings as long as there are the views readings_by_minute and readings_by_hour, which could not be dropped ({}). Drop them with what depends on them (CASCADE), or set the licence to timescale again": "nichts wird gespeichert: timescaledb.license = apache lehnt Messwerte ab, solange es die Views readings_by_minute und readings_by_hour gibt, die sich nicht entfernen ließen ({}). Entfernen Sie sie samt allem, was von ihnen abhängt (CASCADE), oder setzen Sie die Lizenz wieder auf timescale",
  "{} chunks of old readings are compressed, and timescaledb.license = apache can neither read them nor add to them: set it to timescale in postgresql.conf and restart the server, for good or until they are decompressed (SELECT decompress_chunk(c, true) FROM show_chunks('readings') AS c)": "{} Chunks alter Messwerte sind komprimiert, und timescaledb.license = apache kann sie weder lesen noch ergänzen; setzen Sie die Lizenz in postgresql.conf auf timescale und starten Sie den Server neu, dauerhaft oder bis sie entpackt sind (SELECT decompress_chunk(c, true) FROM show_chunks('readings') AS c)",
  "jobs of TimescaleDB fail ({}: {}), so old readings are not compressed: {}": "Jobs von TimescaleDB schlagen fehl ({}: {}), daher werden alte Messwerte nicht komprimiert; {:text}",
  "update TimescaleDB to 2.28.4, 2.31.2 or newer, which PostgreSQL's updates since November 2026 need": "aktualisieren Sie TimescaleDB auf 2.28.4, 2.31.2 oder neuer, was die Updates von PostgreSQL seit November 2026 verlangen",
  "see timescaledb_information.job_errors": "siehe timescaledb_information.job_errors",
};
