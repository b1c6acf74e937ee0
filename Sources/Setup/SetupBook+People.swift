import Gate
import Plant
import Platform
package import Ports
import Synchronization
import Telemetry

/// Invites people, and signs them in and out. The methods that return a text return a secret, of which only the digest is kept.
extension SetupBook {
    package static let passwordLengthMin = 8
    package static let passwordBytesMax = 256
    /// Passwords are hashed one at a time. More than this many would wait for seconds.
    private static let hashingMax = 8

    /// - Returns: The secret of the invitation's link.
    package func invite(_ name: String, as role: Person.Role, places: [String] = [], by author: String)
        async throws(SetupError) -> String
    {
        let (name, secret) = (try Setup.name(name), Self.newSecret())
        try await change(by: author) { setup throws(SetupError) in
            guard setup.index(ofPerson: name) == nil else {
                throw .conflict("somebody has this name already: choose another, or give that person a new link")
            }
            guard setup.people.count < Setup.peopleMax else {
                throw .conflict("there are \(Setup.peopleMax) people: remove some")
            }
            var person = Person(name: name, role: role, invitation: invitation(secret))
            try person.set(role, places: places)
            setup.people.append(person)
            return "invited \(name) as \(person.rights)"
        }
        return secret
    }

    /// Takes a person's password and sessions away.
    /// - Returns: The secret of a new invitation's link.
    package func reset(_ name: String, by author: String) async throws(SetupError) -> String {
        let secret = Self.newSecret()
        try await changePerson(name, by: author) { person in
            (person.password, person.sessions, person.invitation) = (nil, [], invitation(secret))
            return "reset the password of \(person.name)"
        }
        return secret
    }

    /// A nil role or nil places stay as they are.
    package func set(_ role: Person.Role?, places: [String]?, of name: String, by author: String)
        async throws(SetupError)
    {
        try await change(by: author) { setup throws(SetupError) in
            let index = try setup.known(name)
            if let role, role != .administrator { try setup.checkStepDown(of: index, by: author) }
            let former = setup.people[index].places
            try setup.people[index].set(role, places: places)
            for phone in setup.phones(of: name) where setup.people[index].places != former {
                setup.receivers[phone].confine(to: setup.people[index])
            }
            return "made \(setup.people[index].name) \(setup.people[index].rights)"
        }
    }

    package func endSessions(of name: String, by author: String) async throws(SetupError) {
        try await changePerson(name, by: author) { person in
            person.sessions = []
            return "signed \(person.name) out everywhere"
        }
    }

    package func removePerson(_ name: String, by author: String) async throws(SetupError) {
        try await change(by: author) { setup throws(SetupError) in
            let index = try setup.known(name)
            try setup.checkStepDown(of: index, by: author)
            for phone in setup.phones(of: name).reversed() { setup.receivers.remove(at: phone) }
            return "removed \(setup.people.remove(at: index).name)"
        }
    }

    private func changePerson(_ name: String, by author: String, _ edit: (inout Person) -> String)
        async throws(SetupError)
    {
        try await change(by: author) { setup throws(SetupError) in
            let index = try setup.known(name)
            return edit(&setup.people[index])
        }
    }

    private func invitation(_ secret: String) -> Setup.Token {
        Setup.Token(of: secret, at: clock.instant, validFor: Person.invitationLength)
    }

    // MARK: Sessions

    /// The person whom a link invites. A link that this node does not know may be a moment old, so it waits for the next read.
    package func person(invitedBy secret: String) async -> Person? {
        if let person = setup.person(invitedBy: secret, at: clock.instant) { return person }
        await waitForOtherNodes()
        return setup.person(invitedBy: secret, at: clock.instant)
    }

    /// Uses an invitation up, and signs its person in.
    /// - Returns: The secret of the session.
    package func accept(invitation: String, password: String) async throws(SetupError) -> String {
        let unknown = SetupError.unknown("this link was used already, or has expired")
        guard let name = setup.person(invitedBy: invitation, at: clock.instant)?.name else { throw unknown }
        guard password.count >= Self.passwordLengthMin, password.utf8.count <= Self.passwordBytesMax else {
            throw .invalid(
                field: "password",
                reason:
                    "must have at least \(Self.passwordLengthMin) characters, and at most \(Self.passwordBytesMax) bytes"
            )
        }
        guard let hash = try await slowly({ PasswordHash(of: password) }) else { throw .wait(seconds: 1) }
        let secret = Self.newSecret()
        try await change(by: name) { setup throws(SetupError) in
            guard let index = setup.index(ofInvitation: invitation, at: clock.instant) else { throw unknown }
            (setup.people[index].password, setup.people[index].invitation) = (hash, nil)
            setup.people[index].signIn(with: secret, at: clock.instant)
            return "accepted the invitation"
        }
        state.withLock { $0.brake.forget(SetupKind.folded(name)) }
        await waitForOtherNodes()
        return secret
    }

    /// - Returns: The secret of a new session; nil if the name or the password is wrong.
    package func signIn(_ name: String, password: String) async throws(SetupError) -> String? {
        guard name.utf8.count <= 2 * KeyEntry.nameBytesMax else { return nil }
        let (folded, setup) = (SetupKind.folded(name), setup)
        if let wait = state.withLock({ $0.brake.begin(folded, now: clock.moment) }) {
            throw .wait(seconds: Int(wait / 1_000_000) + 1)
        }
        let hash = setup.index(ofPerson: name).flatMap { setup.people[$0].password } ?? .nobodys
        guard try await slowly({ hash.matches(password) }) else { return nil }
        state.withLock { $0.brake.forget(folded) }
        var secret: String?
        try await change(by: nil) { setup throws(SetupError) in
            secret = nil
            // An administrator may have reset the password meanwhile.
            guard let index = setup.index(ofPerson: name), setup.people[index].password == hash else { return nil }
            let new = Self.newSecret()
            setup.people[index].signIn(with: new, at: clock.instant)
            secret = new
            return nil
        }
        await waitForOtherNodes()
        return secret
    }

    /// Does nothing unless the secret is that of a session.
    package func signOut(_ secret: String) async throws(SetupError) {
        let digest = KeyDigest(of: secret)
        guard key(with: digest)?.isOfPerson == true else { return }
        try await change(by: nil) { setup throws(SetupError) in
            for index in setup.people.indices { setup.people[index].sessions.removeAll { $0.digest == digest.text } }
            return nil
        }
    }

    private func slowly<Value: Sendable>(_ hash: @escaping @Sendable () -> Value) async throws(SetupError) -> Value {
        defer { state.withLock { $0.hashingCount -= 1 } }
        let count = state.withLock {
            $0.hashingCount += 1
            return $0.hashingCount
        }
        guard count <= Self.hashingMax else { throw .wait(seconds: 1) }
        return await hashing.run(hash)
    }
}
