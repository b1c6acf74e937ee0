import Foundation
import Platform
import Ports
import Telemetry

/// The sealed addresses that have left the set-up or the node's flags, and may still be owed the ends of alarms.
///
/// The plant keeps no history of secrets, so each node keeps these in a file of its own.
struct RemovedReceivers {
    private struct Removal: Hashable, Codable {
        let name: String
        let address: SealedText
        let rules: [String]
        /// Nil while the flags have the address.
        var until: Int64?
    }

    /// In microseconds.
    private static let keptFor: Int64 = 30 * 86_400_000_000
    private static let fileBytesMax = 4 << 20

    private let path: String?
    private let ofFlags: [ReceiverEntry]
    private var inUse: [Setup.Receiver] = []
    private var removals: [Removal]
    private var saved: [Removal]

    init(path: String?, ofFlags: [ReceiverEntry]) {
        self.ofFlags = ofFlags
        let bytes = path.flatMap { try? FileHandle(forReadingAtPath: $0)?.read(upToCount: Self.fileBytesMax) }
        let found = bytes.flatMap { try? JSONDecoder().decode([Removal].self, from: $0) } ?? []
        (self.path, removals, saved) = (path, found, found)
    }

    /// Whether an address has expired, or the file could not be written.
    func isStale(at now: Instant) -> Bool {
        saved != removals || removals.contains { $0.until ?? .max <= now.microseconds }
    }

    /// Seals the addresses of the flags for the next start, and takes those of the last one as removed.
    mutating func start(with keys: SetupKeys, at now: Instant) {
        let until = now.advanced(byMicroseconds: Self.keptFor).microseconds
        for index in removals.indices where removals[index].until == nil { removals[index].until = until }
        for one in ofFlags {
            guard let address = try? SealedText(one.address, of: one.name, keys: keys.keys(.sealing)) else { continue }
            removals.append(Removal(name: one.name, address: address, rules: one.rules))
        }
    }

    /// Notes which addresses have gone since the last call.
    /// - Returns: The removed receivers that these keys open.
    mutating func follow(_ receivers: [Setup.Receiver], keys: [SecretKey], at now: Instant) -> [ReceiverEntry] {
        let addresses = Set(receivers.compactMap { $0.address.open(of: $0.name, keys: keys) } + ofFlags.map(\.address))
        let until = now.advanced(byMicroseconds: Self.keptFor).microseconds
        let present = Set(receivers)
        for one in exchange(&inUse, with: receivers) where !present.contains(one) {
            removals.append(Removal(name: one.name, address: one.address, rules: one.rules, until: until))
        }
        let gone = removals.filter {
            $0.until ?? .min > now.microseconds
                && $0.address.open(of: $0.name, keys: keys).map(addresses.contains) != true
        }.suffix(Setup.receiversMax)
        removals = removals.filter { $0.until == nil } + gone
        if saved != removals, (try? save()) != nil { saved = removals }
        return gone.compactMap { one in
            guard let address = one.address.open(of: one.name, keys: keys) else { return nil }
            var entry = ReceiverEntry(name: one.name, address: address, rules: one.rules)
            entry.isRemoved = true
            return entry
        }
    }

    private func save() throws {
        guard let path else { return }
        try DurableFile.write(String(decoding: JSONEncoder().encode(removals), as: UTF8.self), to: path)
    }
}
