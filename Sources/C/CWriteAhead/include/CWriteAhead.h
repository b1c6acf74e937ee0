#pragma once

/// The name of an SQLite file system that gathers the writes to a write-ahead log (docs/develop/decisions/0090).
/// It is null if SQLite has not taken it, which stands for the usual one.
const char *starling_gathering_vfs(void);
