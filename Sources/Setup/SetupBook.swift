import Foundation
package import Gate
package import Logging
import Platform
package import Ports
import ServiceLifecycle
import Synchronization
import Telemetry

/// A node's copy of the set-up. It follows the store, and any node may change it (docs/develop/decisions/0048).
///
/// The copy is also kept in a file, so that keys and receivers work after a start without the store, and so that a store
/// which has lost them gets them back.
package final class SetupBook: Grants, Service, CustomStringConvertible {
    struct State {
        var stored: StoredSetup?
        var setup = Setup()
        var grants: [KeyDigest: Setup.Grant] = [:]
        /// Why receivers cannot be used, by their names.
        var troubles: [String: String] = [:]
        var brokerTrouble: String?
        var brake = GuessBrake()
        var hashingCount = 0
    }

    private struct Copy: Codable {
        let revision: Int64
        let document: String
    }

    /// How often the store is asked. A change reaches all nodes within this time.
    static let period = Duration.milliseconds(500)
    /// How often a change is tried while other nodes change the set-up too.
    private static let triesMax = 8

    let state = Mutex(State())
    let keys: SetupKeys
    let clock = SystemClock()
    /// Takes one copy after the other, and writes its file.
    private let taking = SerialQueue("setup")
    let hashing = SerialQueue("passwords")
    package let receivers: any ReceiverControl
    package let broker: any BrokerControl
    private let store: any SetupStore
    private let path: String?
    private let logger: Logger

    package var description: String { "set-up" }

    /// - Parameter path: The file of the copy; nil keeps none.
    package init(
        store: any SetupStore, receivers: any ReceiverControl, broker: any BrokerControl, keys: SetupKeys,
        path: String?,
        logger: Logger
    ) {
        self.broker = broker
        (self.store, self.receivers, self.keys, self.path, self.logger) = (store, receivers, keys, path, logger)
        guard let path, let data = FileManager.default.contents(atPath: path) else { return }
        guard let copy = try? JSONDecoder().decode(Copy.self, from: data), let setup = Self.decoded(copy.document)
        else {
            logger.warning(
                "a copy in the data folder cannot be read, and will be written anew", metadata: ["file": "setup"])
            return
        }
        use(setup, StoredSetup(revision: copy.revision, document: copy.document))
    }

    package var setup: Setup { state.withLock { $0.setup } }

    /// The set-up as the store has it now, for a page that has just changed it through another node.
    package func current() async throws(SetupError) -> Setup { try await read().0 }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var completed: Int64?
            repeat {
                await self.retrySecrets()
                // Other parts of the node report a store that is away, and find out when it is back.
                guard self.store.isReachable else { continue }
                guard let (_, revision) = try? await self.read(), revision != completed else { continue }
                if (try? await self.completeSeals()) != nil { completed = revision }
            } while (try? await Task.sleep(for: Self.period)) != nil
        }
    }

    /// Changes the stored set-up, and this node's copy with it. `change` runs again if another node was faster.
    /// - Parameter change: Returns the line for the audit log, if the change is worth one.
    func change(_ change: (inout Setup) throws(SetupError) -> String?) async throws(SetupError) {
        for _ in 0..<Self.triesMax {
            let (old, revision) = try await read()
            var new = old
            let reason = try change(&new)
            guard new != old else { return }
            guard old.version <= Setup.knownVersion else {
                throw .conflict("a newer release has changed the set-up: upgrade this node, or use another")
            }
            new.version = Setup.knownVersion
            if new.origin.isEmpty { new.origin = UUID().uuidString }
            let next = nextRevision(after: revision ?? 0)
            if reason != nil { new.stamp(since: old, revision: next) }
            let stored = StoredSetup(revision: next, document: Self.encoded(new))
            if try await replace(revision, with: stored, reason: reason) { return await take(new, stored) }
        }
        throw .conflict("others are changing the set-up at the same time: try again")
    }

    /// Brings the copy up to date, or the store if that is behind.
    /// - Returns: The set-up, and the revision that the store has.
    func read() async throws(SetupError) -> (Setup, Int64?) {
        let (own, ownStored) = state.withLock { ($0.setup, $0.stored) }
        let stored: StoredSetup?
        do { stored = try await store.setup(known: ownStored) } catch { throw .store(error) }
        guard stored != ownStored else { return (own, stored?.revision) }
        var whole = own
        if let stored, let found = Self.decoded(stored.document) {
            let isNewer = found.origin != own.origin || stored.revision >= ownStored?.revision ?? .min
            whole = isNewer ? found.completed(by: own) : own.completed(by: found)
            if isNewer, whole == found {
                await take(found, stored)
                return (found, stored.revision)
            }
        }
        guard let ownStored else { return (own, stored?.revision) }
        // The store was emptied, damaged or restored. A receiver must not vanish, nor a removed person return.
        let new = StoredSetup(
            revision: nextRevision(after: max(stored?.revision ?? 0, ownStored.revision)),
            document: whole == own ? ownStored.document : Self.encoded(whole))
        let reason = "a node's copy: the store had lost the newest set-up, which is set again"
        guard try await replace(stored?.revision, with: new, reason: reason) else { return (own, ownStored.revision) }
        logger.warning("the store had lost people, keys, receivers or the broker, which are set again")
        await take(whole, new)
        return (whole, new.revision)
    }

    /// With the time in it, a revision stands for one document even after the store was restored.
    private func nextRevision(after old: Int64) -> Int64 { max(clock.instant.microseconds, min(old, .max - 1) + 1) }

    private func replace(_ old: Int64?, with new: StoredSetup, reason: String?) async throws(SetupError) -> Bool {
        do { return try await store.replace(setup: old, with: new, reason: reason) } catch { throw .store(error) }
    }

    private func take(_ setup: Setup, _ stored: StoredSetup) async {
        await taking.run { [self] in
            let isOlder = state.withLock {
                $0.setup.origin == setup.origin && $0.stored?.revision ?? .min >= stored.revision
            }
            guard !isOlder else { return }
            use(setup, stored)
            guard let path else { return }
            do {
                try DurableFile.write(
                    Self.encoded(Copy(revision: stored.revision, document: stored.document)), to: path)
            } catch {
                logger.warning(
                    "cannot save what this node needs to start while the store is down",
                    metadata: ["what": "set-up", "reason": "\(error)"])
            }
        }
    }

    private func use(_ setup: Setup, _ stored: StoredSetup) {
        useSecrets(of: setup)
        let grants = setup.grants
        state.withLock { ($0.stored, $0.setup, $0.grants) = (stored, setup, grants) }
    }

    /// Somebody may have put a missing key file back.
    private func retrySecrets() async {
        guard !receiverTroubles.isEmpty || brokerTrouble != nil else { return }
        await taking.run { [self] in useSecrets(of: setup) }
    }

    private static func decoded(_ document: String) -> Setup? {
        try? JSONDecoder().decode(Setup.self, from: Data(document.utf8))
    }

    private static func encoded(_ value: some Encodable) -> String {
        String(decoding: (try? JSONEncoder().encode(value)) ?? Data(), as: UTF8.self)
    }

    // MARK: Keys

    package func key(with digest: KeyDigest) -> AccessKey? {
        state.withLock { $0.grants[digest] }.flatMap { $0.until > clock.instant ? $0.key : nil }
    }

    package func key(ofPerson name: String) -> AccessKey? {
        let setup = setup
        return setup.index(ofPerson: name).map { AccessKey(setup.people[$0], digest: []) }
    }

    /// Makes a key that may send readings.
    /// - Returns: The key, which is not kept.
    package func addKey(_ name: String, devices: [String], by author: String) async throws(SetupError) -> String {
        let (name, secret) = (try Setup.name(name), Self.newSecret())
        // `starling keys new` separates patterns with bars.
        let devices = devices.flatMap { $0.split(separator: "|", omittingEmptySubsequences: false).map(String.init) }
        guard devices.count <= Setup.patternsMax, devices.allSatisfy({ DeviceID($0) != nil }) else {
            throw .invalid(
                field: "devices", reason: "must be at most \(Setup.patternsMax) ids or patterns, such as tank-*")
        }
        try await change { setup throws(SetupError) in
            guard !setup.keys.contains(where: { $0.name == name }) else {
                throw .conflict("a key has this name already: choose another, or revoke that key")
            }
            guard setup.keys.count < Setup.keysMax else {
                throw .conflict("there are \(Setup.keysMax) keys: revoke some")
            }
            setup.keys.append(.init(name: name, devices: devices, token: .init(of: secret, at: clock.instant)))
            return "\(author): made the key \(name)"
        }
        await waitForOtherNodes()
        return secret
    }

    package func removeKey(_ name: String, by author: String) async throws(SetupError) {
        try await change { setup throws(SetupError) in
            guard let index = setup.keys.firstIndex(where: { $0.name == name }) else {
                throw .unknown("no key that was made here has this name: /keys lists them")
            }
            setup.keys.remove(at: index)
            return "\(author): revoked the key \(name)"
        }
    }

    static func newSecret() -> String {
        var random = SystemRandomNumberGenerator()
        return KeyGenerator.make(scopes: [], using: &random).key
    }

    /// Lets all nodes learn of a new secret before its holder does. Behind a balancer, its first use may reach any node.
    func waitForOtherNodes() async { try? await Task.sleep(for: Self.period * 1.5) }
}
