#pragma once

/// Gives the allocator one heap per processor. Its default is eight, and each keeps its own free memory.
/// Each heap keeps enough of that until `starling_trim_heap` for a busy node not to fetch the same pages again and again.
void starling_limit_heaps(void);

/// Returns the allocator's free memory to the system.
void starling_trim_heap(void);
