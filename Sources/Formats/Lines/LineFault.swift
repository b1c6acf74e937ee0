/// The size limits of the line protocol.
package enum LineLimits {
    /// The maximum size of a body, also after decompression. Proxmox fills bodies of 25 MB.
    package static let bodyBytesMax = 32 << 20
    /// Maximum readings in a body. Their columns take 80 MB.
    package static let readingsMax = 4_000_000
    /// Maximum distinct combinations of measurement, tags and field in a body.
    package static let namesMax = 400_000
    /// Maximum size of a measurement together with its tags.
    package static let headBytesMax = 64 << 10
    /// Maximum size of the name of a measurement or a field.
    package static let nameBytesMax = 1 << 10
    /// Maximum fields in a line.
    package static let fieldsMax = 65_536
}

/// Why a line, or one field of it, is refused.
enum LineFault: Error {
    case noMeasurement, tag, noFields, field, value, openString, tooManyFields
    case timestamp, early, ahead
    case longHead, longName, encoding, control
    case device(NameFault)

    /// The part of the line that is wrong.
    var part: String {
        switch self {
        case .noMeasurement, .noFields, .tooManyFields, .longHead: "line"
        case .tag: "tag"
        case .field: "field"
        case .value, .openString: "value"
        case .timestamp, .early, .ahead: "timestamp"
        case .longName, .encoding, .control: "name"
        case .device: "device_id"
        }
    }

    /// The error text, worded to follow `part`.
    var reason: String {
        let clock = "check `precision` and the device's clock, or leave the timestamp out"
        return switch self {
        case .noMeasurement: "must start with a measurement, as in air,device=shed temperature=21.5"
        case .tag: "must be name=value: put a backslash before each space, comma and = within them"
        case .noFields: "has no fields: write it like air,device=shed temperature=21.5"
        case .field: "must be name=value: put a backslash before each space, comma and = within names and tags"
        case .value: "must be a finite number, true, false, or a string in double quotes"
        case .openString: "is a string without an end: close it with \", and write \\\" within it"
        case .tooManyFields: "has more than \(LineLimits.fieldsMax) fields: send them in several lines"
        case .timestamp: "must be a whole number that ends the line; separate fields with commas, not spaces"
        case .early: "is before 2000: \(clock)"
        case .ahead: "is more than 5 minutes ahead of this node's clock: \(clock)"
        case .longHead: "has more than \(LineLimits.headBytesMax >> 10) KiB of tags: send fewer"
        case .longName: "has more than \(LineLimits.nameBytesMax) bytes: shorten the measurement or field name"
        case .encoding: "is not UTF-8: encode the text as UTF-8"
        case .control: "contains a control character: remove it"
        case .device(let fault): fault.reason
        }
    }
}
