import Builtin

/// Asks the processor to bring memory into its cache while it works on. A wrong address does no harm.
///
/// With a large fleet, waiting for memory takes longer than the work on a reading (docs/develop/decisions/0047).
@usableFromInline package enum Prefetch {
    @inlinable static var lineBytes: Int { 64 }
    /// The bytes before an array's first element, which hold its count and its number of references.
    @inlinable static var headBytes: Int { 32 }
    /// A loop over a table asks for the entry that it will need this many rounds later.
    @inlinable package static var lead: Int { 8 }

    @inlinable @inline(__always) static func bytes(_ count: Int, from start: UnsafeRawPointer) {
        var offset = 0
        while offset < count {
            line(at: start + offset)
            offset &+= lineBytes
        }
        line(at: start + (count &- 1))
    }

    /// The numbers mean: to be read, into all levels of the cache, as data (https://llvm.org/docs/LangRef.html#llvm-prefetch-intrinsic).
    @inlinable @inline(__always) static func line(at address: UnsafeRawPointer) {
        Builtin.int_prefetch_RawPointer(
            address._rawValue, (0 as Int32)._value, (3 as Int32)._value, (1 as Int32)._value)
    }
}

/// See `Prefetch`. No call reads the array, so none waits for memory.
extension Array {
    @inlinable @inline(__always) package func prefetch(_ index: Int) {
        withUnsafeBufferPointer {
            if let start = $0.baseAddress { Prefetch.bytes(MemoryLayout<Element>.size, from: start + index) }
        }
    }

    /// Asks for the head too. Being `mutating`, it counts no reference, which would wait for the memory.
    @inlinable @inline(__always) package mutating func prefetch(first count: Int) {
        prefetchHead()
        for index in 0..<count { prefetch(index) }
    }

    /// Asks for what each access to an element checks first.
    @inlinable @inline(__always) package func prefetchHead() {
        withUnsafeBufferPointer {
            if let start = $0.baseAddress { Prefetch.line(at: UnsafeRawPointer(start) - Prefetch.headBytes / 2) }
        }
    }
}
