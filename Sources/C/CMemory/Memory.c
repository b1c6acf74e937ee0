#include "CMemory.h"

#include <malloc.h>
#include <unistd.h>

// Room for the arrays of one large transaction.
enum { kept_bytes_max = 32 << 20 };

void starling_limit_heaps(void) {
    mallopt(M_ARENA_MAX, (int)sysconf(_SC_NPROCESSORS_ONLN));
    mallopt(M_TRIM_THRESHOLD, kept_bytes_max);
    // Setting either threshold ends the rise of both, which would otherwise keep this one at half of the other.
    mallopt(M_MMAP_THRESHOLD, kept_bytes_max / 2);
}

void starling_trim_heap(void) { malloc_trim(0); }
