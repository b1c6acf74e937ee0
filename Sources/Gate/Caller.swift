package import Telemetry

/// The identity of the client that sent a request.
package enum Caller: Sendable {
    /// An anonymous client: the node or the route requires no key.
    case anonymous
    /// A client that presented a known key.
    case holder(AccessKey)

    /// The name recorded as the author of an action.
    package var name: String {
        switch self {
        case .anonymous: "anybody"
        case .holder(let key): key.name
        }
    }

    /// The places that the caller is restricted to. Empty means all.
    package var places: [Place] { if case .holder(let key) = self { key.places } else { [] } }

    /// Whether the caller's key is restricted to certain devices.
    var isBound: Bool {
        if case .holder(let key) = self { !key.devices.isEmpty } else { false }
    }

    func allows(_ device: DeviceID) -> Bool {
        switch self {
        case .anonymous: true
        case .holder(let key): key.allows(device)
        }
    }
}
