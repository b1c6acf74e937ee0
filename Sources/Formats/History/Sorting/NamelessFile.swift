import Glibc

/// A temporary file without a name, so that the system frees its space however the process ends.
package enum NamelessFile {
    package struct Refusal: Error {
        let code: Int32
    }

    /// - Returns: A descriptor, which the caller closes.
    package static func open(in folder: String) throws(Refusal) -> Int32 {
        var path = Array("\(folder)/starling-XXXXXX".utf8CString)
        let descriptor = mkstemp(&path)
        guard descriptor >= 0 else { throw Refusal(code: errno) }
        unlink(path)
        return descriptor
    }
}
