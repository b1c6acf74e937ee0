import Formats
import Telemetry

/// Remembers the last origin of each device, and notices when another one uses the same name.
struct NamesakeBook: Sendable {
    struct Claim: Hashable, Sendable {
        let device: DeviceID
        /// The way in, as a person reads it.
        let origin: String
        /// A hash of the name of the sender's key.
        let key: UInt16
    }

    /// A book of this many devices, at 22 bytes each, takes no more until the next round begins it afresh. If it did so at
    /// once, it would forget each device of a larger fleet before its next message, and tell the other nodes of them all.
    private let devicesMax: Int
    /// Maximum number of origins that a warning can name, and of claims and warnings that wait.
    private static let originsMax = 10_000
    private static let claimsMax = 20_000
    private static let warningsMax = 1_000
    private static let originBytesMax = 80

    /// The hashes of the origin and the key, and the round in which the other nodes were told; 0 for none.
    private var marks = KeyTable<UInt64>()
    private var origins: [UInt64: String] = [:]
    private var round: UInt8 = 0
    private var claims: [Claim] = []
    private var warnings: [DeviceID: Rejection] = [:]

    init(devicesMax: Int = 390_000) { self.devicesMax = devicesMax }

    private static func mark(_ origin: String, _ key: UInt16) -> UInt64 { FNV1a.hash(origin) << 24 | UInt64(key) << 8 }

    /// Takes devices that this node has heard.
    mutating func note(_ devices: [DeviceID], from origin: String, key: UInt16) {
        let origin = origin.cut(toBytes: Self.originBytesMax)
        let mark = Self.mark(origin, key) | UInt64(round)
        let hashes = devices.map(\.key)
        for index in hashes.indices where index == 0 || hashes[index - 1] != hashes[index] {
            if index + Prefetch.lead < hashes.count { marks.prefetch(hashes[index + Prefetch.lead]) }
            let before = marks[hashes[index]]
            guard before != mark, before != nil || marks.count < devicesMax else { continue }
            marks.updateValue(mark, forKey: hashes[index])
            let claim = Claim(device: devices[index], origin: origin, key: key)
            _ = warn(of: claim, after: before)
            if origins.count < Self.originsMax { origins[mark >> 24] = origin }
            if claims.count < Self.claimsMax {
                claims.append(claim)
            } else {
                // The device's next message then counts as news again.
                _ = marks.updateValue(mark ^ 0x80, forKey: hashes[index])
            }
        }
    }

    /// Takes what another node has heard. A device that has only moved to another origin gets one warning.
    mutating func compare(_ claim: Claim) {
        let hash = claim.device.key
        if warn(of: claim, after: marks[hash]) { marks.updateValue(0, forKey: hash) }
    }

    private mutating func warn(of claim: Claim, after before: UInt64?) -> Bool {
        guard let before, before != 0, before >> 8 != Self.mark(claim.origin, claim.key) >> 8 else { return false }
        guard warnings.count < Self.warningsMax, warnings[claim.device] == nil else { return true }
        let other = origins[before >> 24] ?? "another"
        let both =
            other == claim.origin ? "\(other) with two keys" : [other, claim.origin].sorted().joined(separator: "; ")
        warnings[claim.device] = Rejection(
            .warning, of: claim.device, field: "device_id",
            reason:
                "comes from two sources (\(both)), whose readings mix: if they are two devices, rename one at its sender"
        )
        return true
    }

    /// Makes each device's next message a claim again, for the nodes that have missed the first.
    mutating func beginRound() {
        round &+= 1
        if marks.count >= devicesMax { (marks, origins) = (KeyTable(), [:]) }
    }

    mutating func takeClaims() -> [Claim] { exchange(&claims, with: []) }
    mutating func takeWarnings() -> [Rejection] { Array(exchange(&warnings, with: [:]).values) }
}
