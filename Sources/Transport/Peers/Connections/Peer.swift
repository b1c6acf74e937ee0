/// One incarnation of another node and its address, as reported by membership.
package struct Peer: Hashable, Sendable, CustomStringConvertible {
    /// As a name, it stands for whichever node answers at the address.
    package static let anyName = "*"

    package let name: String
    package let incarnation: UInt64
    package let host: String
    package let port: UInt16

    package init(name: String, incarnation: UInt64, host: String, port: UInt16) {
        self.name = name
        self.incarnation = incarnation
        self.host = host
        self.port = port
    }

    var life: Life { Life(name: name, incarnation: incarnation) }
    package var description: String { "\(name)#\(incarnation)@\(host):\(port)" }

    struct Life: Hashable, Sendable, CustomStringConvertible {
        let name: String
        let incarnation: UInt64

        var description: String { "\(name)#\(incarnation)" }
    }
}
