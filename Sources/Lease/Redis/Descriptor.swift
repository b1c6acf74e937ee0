import Glibc

/// A uniquely owned file descriptor, closed on deinit unless ownership is transferred.
struct Descriptor: ~Copyable {
    let number: Int32

    init(_ number: Int32) { self.number = number }

    deinit { close(number) }

    /// Transfers ownership. The caller must close the returned descriptor.
    consuming func handedOn() -> Int32 {
        let number = number
        discard self
        return number
    }
}
