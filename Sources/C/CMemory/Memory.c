#include "CMemory.h"

#include <malloc.h>
#include <unistd.h>

void starling_limit_heaps(void) { mallopt(M_ARENA_MAX, (int)sysconf(_SC_NPROCESSORS_ONLN)); }

void starling_trim_heap(void) { malloc_trim(0); }
