/// An error that prevents the HTTP server from starting.
package enum HTTPAPIError: Error, Hashable, Sendable, CustomStringConvertible {
    /// A resource file is missing from the bundle next to the executable.
    case resourceMissing(String)
    case cannotListen(address: String, reason: String)
    case certificate(String)

    package var description: String {
        switch self {
        case .resourceMissing(let path): "cannot read \(path): it must be next to the executable; rebuild or reinstall"
        case .cannotListen(let address, let reason):
            "cannot listen on \(address) (\(reason)): choose another address with --http"
        case .certificate(let reason): reason
        }
    }
}
