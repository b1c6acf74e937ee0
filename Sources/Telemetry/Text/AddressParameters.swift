/// The parameters after the `?` of a server's address. Those of TLS are named as in PostgreSQL's addresses.
package struct AddressParameters: Hashable, Sendable {
    /// A PEM file of the authorities to trust in place of the system's.
    package static let authorities = "sslrootcert"
    /// PEM files of the client's own certificate and its key.
    package static let certificate = "sslcert"
    package static let key = "sslkey"

    private var values: [String: String] = [:]
    /// The number of parameters, including repeated ones.
    package private(set) var count = 0

    /// - Parameter query: Still percent-encoded.
    /// - Returns: nil if a name is not among `known`, or a value is empty, badly encoded or holds a NUL.
    package init?(_ query: Substring, known: [String]) {
        for item in query.isEmpty ? [] : query.split(separator: "&", omittingEmptySubsequences: false) {
            let parts = item.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                .map { PercentCoding.decode($0, plusIsSpace: false) }
            guard parts.count == 2, let name = parts[0], let value = parts[1], known.contains(name), !value.isEmpty,
                !value.utf8.contains(0)
            else { return nil }
            values[name] = value
            count += 1
        }
    }

    /// The last value of that name.
    package subscript(name: String) -> String? { values[name] }
}
