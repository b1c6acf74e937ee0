#pragma once

/// Gives the allocator one heap per processor. Its default is eight, and each keeps its own free memory.
void starling_limit_heaps(void);

/// Returns the allocator's free memory to the system.
void starling_trim_heap(void);

/// Unmaps the read-only pages of the program and its libraries. The kernel maps each again when it is next used.
void starling_unmap_code(void);
