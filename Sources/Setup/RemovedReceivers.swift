import Foundation
import Platform
import Ports
import Telemetry

/// The sealed addresses that have left the set-up, and may still be owed the ends of alarms.
///
/// The plant keeps no history of secrets, so each node keeps these in a file of its own.
struct RemovedReceivers {
    private struct Removal: Hashable, Codable {
        let name: String
        let address: SealedText
        let rules: [String]
        let until: Int64
    }

    /// In microseconds.
    private static let keptFor: Int64 = 30 * 86_400_000_000
    private static let fileBytesMax = 4 << 20

    private let path: String?
    private var inUse: [Setup.Receiver] = []
    private var removals: [Removal]
    private var saved: [Removal]

    init(path: String?) {
        let bytes = path.flatMap { try? FileHandle(forReadingAtPath: $0)?.read(upToCount: Self.fileBytesMax) }
        let found = bytes.flatMap { try? JSONDecoder().decode([Removal].self, from: $0) } ?? []
        (self.path, removals, saved) = (path, found, found)
    }

    /// Whether an address has expired, or the file could not be written.
    func isStale(at now: Instant) -> Bool { saved != removals || removals.contains { $0.until <= now.microseconds } }

    /// Notes which addresses have gone since the last call.
    /// - Returns: The removed receivers that these keys open.
    mutating func follow(_ receivers: [Setup.Receiver], keys: [SecretKey], at now: Instant) -> [ReceiverEntry] {
        let addresses = Set(receivers.compactMap { $0.address.open(of: $0.name, keys: keys) })
        let until = now.advanced(byMicroseconds: Self.keptFor).microseconds
        for one in exchange(&inUse, with: receivers) where !receivers.contains(one) {
            removals.append(Removal(name: one.name, address: one.address, rules: one.rules, until: until))
        }
        removals.removeAll {
            $0.until <= now.microseconds || $0.address.open(of: $0.name, keys: keys).map(addresses.contains) == true
        }
        removals = removals.suffix(Setup.receiversMax)
        if saved != removals, (try? save()) != nil { saved = removals }
        return removals.compactMap { one in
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
