#define _GNU_SOURCE

#include "CMemory.h"

#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

void starling_limit_heaps(void) { mallopt(M_ARENA_MAX, (int)sysconf(_SC_NPROCESSORS_ONLN)); }

void starling_trim_heap(void) { malloc_trim(0); }

/// Only segments that were never writable are safe: MADV_DONTNEED discards private changes, such as relocations.
static int unmap_segments(struct dl_phdr_info *object, size_t size, void *context) {
    (void)size;
    (void)context;
    const ElfW(Addr) page = (ElfW(Addr))sysconf(_SC_PAGESIZE);
    for (int index = 0; index < object->dlpi_phnum; ++index) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[index];
        if (segment->p_type != PT_LOAD || (segment->p_flags & PF_W)) { continue; }
        const ElfW(Addr) address = object->dlpi_addr + segment->p_vaddr;
        const ElfW(Addr) start = (address + page - 1) / page * page;
        const ElfW(Addr) end = (address + segment->p_filesz) / page * page;
        if (start < end) { madvise((void *)start, end - start, MADV_DONTNEED); }
    }
    return 0;
}

void starling_unmap_code(void) { dl_iterate_phdr(unmap_segments, NULL); }
