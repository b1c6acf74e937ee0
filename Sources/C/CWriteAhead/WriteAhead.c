// A shim over SQLite's usual file system (https://www.sqlite.org/vfs.html#vfs_shims).
//
// SQLite writes each page to its write-ahead log with two system calls. This file joins adjacent writes. They reach the
// system before the log is read, measured, cut or synced, before a commit shows in the shared memory, and before another
// connection can get the lock. So nobody sees a difference.
//
// The connection must not use `locking_mode = EXCLUSIVE`. It would never unlock, and so never recover from a failed write.
#include "CWriteAhead.h"

#include <pthread.h>
#include <sqlite3.h>
#include <string.h>

// SQLite's layer for Unix takes less than 128 KiB at once.
enum { gathered_bytes_max = 64 * 1024 };
// https://www.sqlite.org/walformat.html#locks
enum { write_lock = 0 };

typedef struct file {
    sqlite3_file base;
    // The usual file system's own part follows this one in memory.
    sqlite3_file *real;
    // A database and its open log point to each other. Only the log has `bytes`.
    struct file *log, *database;
    char *bytes;
    int count;
    sqlite3_int64 offset;
    // A failed write has left a hole, so the log fails until its transaction is over.
    int failure;
} file;

static sqlite3_vfs *usual, gathering;

static sqlite3_file *real(sqlite3_file *own) { return ((file *)own)->real; }

#define PASS(method, own, ...) real(own)->pMethods->method(real(own), ##__VA_ARGS__)

static int flush(file *own) {
    if (own->count > 0) own->failure = own->real->pMethods->xWrite(own->real, own->bytes, own->count, own->offset);
    own->count = 0;
    return own->failure;
}

#define PASS_FLUSHED(method, own, ...) (flush((file *)own) ?: PASS(method, own, ##__VA_ARGS__))

static int write_bytes(sqlite3_file *any, const void *bytes, int count, sqlite3_int64 offset) {
    file *own = (file *)any;
    if (!own->bytes || count > gathered_bytes_max) return PASS_FLUSHED(xWrite, any, bytes, count, offset);
    if (offset != own->offset + own->count || own->count + count > gathered_bytes_max) flush(own);
    if (own->failure) return own->failure;
    if (own->count == 0) own->offset = offset;
    memcpy(own->bytes + own->count, bytes, (size_t)count);
    own->count += count;
    return SQLITE_OK;
}

static int close_file(sqlite3_file *any) {
    file *own = (file *)any;
    flush(own);
    sqlite3_free(own->bytes);
    if (own->database) own->database->log = NULL;
    if (own->log) own->log->database = NULL;
    return PASS(xClose, any);
}

// What a rollback has left must not overwrite the next writer's pages.
static int lock_shared_memory(sqlite3_file *any, int first, int count, int flags) {
    file *log = ((file *)any)->log;
    if (log && first == write_lock && (flags & SQLITE_SHM_UNLOCK)) {
        flush(log);
        log->failure = SQLITE_OK;
    }
    return PASS(xShmLock, any, first, count, flags);
}

// SQLite publishes a commit after a barrier. With `synchronous = FULL`, a sync has emptied the buffer by then.
static void barrier(sqlite3_file *any) {
    if (((file *)any)->log) flush(((file *)any)->log);
    PASS(xShmBarrier, any);
}

static int read_bytes(sqlite3_file *f, void *to, int n, sqlite3_int64 at) { return PASS_FLUSHED(xRead, f, to, n, at); }
static int cut(sqlite3_file *f, sqlite3_int64 size) { return PASS_FLUSHED(xTruncate, f, size); }
static int sync_file(sqlite3_file *f, int flags) { return PASS_FLUSHED(xSync, f, flags); }
static int measure(sqlite3_file *f, sqlite3_int64 *size) { return PASS_FLUSHED(xFileSize, f, size); }
static int lock(sqlite3_file *f, int level) { return PASS(xLock, f, level); }
static int unlock(sqlite3_file *f, int level) { return PASS(xUnlock, f, level); }
static int check_lock(sqlite3_file *f, int *is_held) { return PASS(xCheckReservedLock, f, is_held); }
static int control(sqlite3_file *f, int what, void *value) { return PASS(xFileControl, f, what, value); }
static int sector_size(sqlite3_file *f) { return PASS(xSectorSize, f); }
static int traits(sqlite3_file *f) { return PASS(xDeviceCharacteristics, f); }
static int map(sqlite3_file *f, int i, int n, int grows, void volatile **to) { return PASS(xShmMap, f, i, n, grows, to); }
static int unmap(sqlite3_file *f, int deletes) { return PASS(xShmUnmap, f, deletes); }

// Version 2 leaves out the mapping of the database into memory, which the store does not use.
static const sqlite3_io_methods methods = {
    .iVersion = 2, .xClose = close_file, .xRead = read_bytes, .xWrite = write_bytes, .xTruncate = cut,
    .xSync = sync_file, .xFileSize = measure, .xLock = lock, .xUnlock = unlock, .xCheckReservedLock = check_lock,
    .xFileControl = control, .xSectorSize = sector_size, .xDeviceCharacteristics = traits, .xShmMap = map,
    .xShmLock = lock_shared_memory, .xShmBarrier = barrier, .xShmUnmap = unmap,
};

static int open_file(sqlite3_vfs *vfs, const char *name, sqlite3_file *any, int flags, int *granted) {
    (void)vfs;
    if (!(flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL))) return usual->xOpen(usual, name, any, flags, granted);
    file *own = (file *)any;
    *own = (file){.real = (sqlite3_file *)(own + 1)};
    own->real->pMethods = NULL;
    int result = usual->xOpen(usual, name, own->real, flags, granted);
    if (own->real->pMethods) own->base.pMethods = &methods;
    if (result != SQLITE_OK || !(flags & SQLITE_OPEN_WAL)) return result;
    own->database = (file *)sqlite3_database_file_object(name);
    own->database->log = own;
    // Without memory, each write goes straight through.
    own->bytes = sqlite3_malloc(gathered_bytes_max);
    return SQLITE_OK;
}

// The other functions of the layer for Unix make no use of the file system that they are called with.
static void set_up(void) {
    if (!(usual = sqlite3_vfs_find(NULL))) return;
    gathering = *usual;
    gathering.zName = "starling-gathering";
    gathering.szOsFile = (int)sizeof(file) + usual->szOsFile;
    gathering.xOpen = open_file;
    if (sqlite3_vfs_register(&gathering, 0) != SQLITE_OK) gathering.zName = NULL;
}

const char *starling_gathering_vfs(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, set_up);
    return gathering.zName;
}
