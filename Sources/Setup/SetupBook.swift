package import Gate
package import Plant
import Platform
package import Ports
import ServiceLifecycle
import Synchronization
import Telemetry

/// Edits the set-up in the plant, and puts it in force on this node (docs/develop/decisions/0048).
package final class SetupBook: Grants, Service, CustomStringConvertible {
    struct State {
        var setup = Setup()
        var grants: [KeyDigest: Setup.Grant] = [:]
        /// Why receivers cannot be used, by their names.
        var troubles: [String: String] = [:]
        var brokerTrouble: String?
        var settingTroubles: [PageSetting: String] = [:]
        var brake = GuessBrake()
        var hashingCount = 0
    }

    /// A change reaches all nodes within this time.
    static let period = Duration.milliseconds(500)

    let state = Mutex(State())
    let removed: Mutex<RemovedReceivers>
    let keys: SetupKeys
    let clock = SystemClock()
    /// Takes one set-up after the other.
    private let taking = SerialQueue("setup")
    let hashing = SerialQueue("passwords")
    package let receivers: any ReceiverControl
    package let broker: any BrokerControl
    package let settings: any SettingControl
    private let plant: any PlantService

    package var description: String { "set-up" }

    /// - Parameter removedPath: The file in which removed receivers outlast a restart.
    package init(
        plant: any PlantService, receivers: any ReceiverControl, broker: any BrokerControl, keys: SetupKeys,
        settings: any SettingControl = FixedSettings(), removedPath: String? = nil, ofFlags: [ReceiverEntry] = []
    ) {
        var former = RemovedReceivers(path: removedPath, ofFlags: ofFlags)
        former.start(with: keys, at: SystemClock().instant)
        removed = Mutex(former)
        (self.plant, self.receivers, self.broker, self.keys) = (plant, receivers, broker, keys)
        self.settings = settings
        plant.observe { [weak self] plant, kinds in
            if kinds?.contains(where: { SetupKind(rawValue: $0) != nil || $0 == Setup.Choice.kind }) ?? true {
                self?.use(Setup(plant))
            }
        }
    }

    package var setup: Setup { state.withLock { $0.setup } }

    /// The set-up as the store has it now, for a page that has just changed it through another node.
    package func current() async throws(SetupError) -> Setup {
        do { _ = try await plant.freshPlant() } catch { throw .store(error) }
        return setup
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var completed: Setup?
            repeat {
                await self.retrySecrets()
                let setup = self.setup
                if setup != completed, (try? await self.completeSeals()) != nil { completed = setup }
            } while await Metronome.doze(for: Self.period)
        }
    }

    /// See `PlantService.change`.
    /// - Parameter isOwn: Whether it concerns only its author, who then needs no right to the set-up.
    /// - Parameter change: Returns what the author has done, in words.
    func change(by author: String?, isOwn: Bool = false, _ change: (inout Setup) throws(SetupError) -> String?)
        async throws(SetupError)
    {
        try await changeInFlock(by: author, isOwn: isOwn) { setup, _ throws(SetupError) in try change(&setup) }
    }

    /// - Parameter change: Also learns whether nodes of 0.3 are in the flock.
    func changeInFlock(
        by author: String?, isOwn: Bool = false,
        _ change: (inout Setup, _ hasOlderNodes: Bool) throws(SetupError) -> String?
    ) async throws(SetupError) {
        do {
            try await plant.change(by: author) { draft in
                let old = Setup(draft.plant)
                var new = old
                draft.reason = try change(&new, draft.hasOlderNodes) ?? ""
                guard !draft.hasOlderNodes || author == nil || new.choices == old.choices else {
                    throw PlantRefusal.conflict("nodes of 0.3 take no settings from the page: upgrade all nodes first")
                }
                new.write(over: old, into: &draft)
                draft.isVouchedFor = isOwn
            }
        } catch PlantRefusal.conflict(let words) {
            throw .conflict(words)
        } catch {
            throw error as? SetupError ?? .store(error as? StoreError ?? StoreError(.unavailable, "\(error)"))
        }
    }

    private func use(_ setup: Setup) {
        taking.runBlocking {
            useSecrets(of: setup)
            let grants = setup.grants
            state.withLock { ($0.setup, $0.grants) = (setup, grants) }
        }
    }

    /// Somebody may have put a missing key file back, or the address of a removed receiver may have expired.
    private func retrySecrets() async {
        let isStale = removed.withLock { $0.isStale(at: clock.instant) }
        let hasTroubles = !receiverTroubles.isEmpty || brokerTrouble != nil || !PageSettings(self).troubles.isEmpty
        guard isStale || hasTroubles else { return }
        await taking.run { [self] in useSecrets(of: setup) }
    }

    // MARK: Keys

    package func key(with digest: KeyDigest) -> AccessKey? {
        state.withLock { $0.grants[digest] }.flatMap { $0.until > clock.instant ? $0.key : nil }
    }

    package func key(ofPerson name: String) -> AccessKey? {
        let setup = setup
        return setup.index(ofPerson: name).map { AccessKey(setup.people[$0], digest: []) }
    }

    package var senderKeys: [AccessKey] { state.withLock { $0.grants }.values.map(\.key).filter { !$0.isOfPerson } }

    /// Makes a key that may send readings.
    /// - Returns: The key, which is not kept.
    package func addKey(_ name: String, devices: [String], by author: String) async throws(SetupError) -> String {
        let (name, secret) = (try Setup.name(name), Self.newSecret(KeyGenerator.senderCharactersCount))
        // `starling keys new` separates patterns with bars.
        let devices = devices.flatMap { $0.split(separator: "|", omittingEmptySubsequences: false).map(String.init) }
        guard devices.count <= Setup.patternsMax, devices.allSatisfy({ DeviceID($0) != nil }) else {
            throw .invalid(
                field: "devices", reason: "must be at most \(Setup.patternsMax) ids or patterns, such as tank-*")
        }
        try await change(by: author) { setup throws(SetupError) in
            guard !setup.keys.contains(where: { $0.name == name }) else {
                throw .conflict("a key has this name already: choose another, or revoke that key")
            }
            guard setup.keys.count < Setup.keysMax else {
                throw .conflict("there are \(Setup.keysMax) keys: revoke some")
            }
            setup.keys.append(.init(name: name, devices: devices, token: .init(of: secret, at: clock.instant)))
            return "made the key \(name)"
        }
        await waitForOtherNodes()
        return secret
    }

    package func removeKey(_ name: String, by author: String) async throws(SetupError) {
        try await change(by: author) { setup throws(SetupError) in
            guard let index = setup.keys.firstIndex(where: { $0.name == name }) else {
                throw .unknown("no key that was made here has this name: /keys lists them")
            }
            setup.keys.remove(at: index)
            return "revoked the key \(name)"
        }
    }

    static func newSecret(_ charactersCount: Int = KeyGenerator.charactersCount) -> String {
        var random = SystemRandomNumberGenerator()
        return KeyGenerator.make(scopes: [], charactersCount: charactersCount, using: &random).key
    }

    /// Lets all nodes learn of a new secret before its holder does. Behind a balancer, its first use may reach any node.
    func waitForOtherNodes() async { try? await Task.sleep(for: Self.period * 1.5) }
}
