import Foundation
import Gate
import Plant
import Platform
import Ports
package import Telemetry

/// Somebody who signs in with a name and a password.
package struct Person: Hashable, Sendable {
    package enum Role: String, Hashable, Sendable, CaseIterable {
        case viewer, `operator`, administrator

        var scope: Scope {
            switch self {
            case .viewer: .read
            case .operator: .operate
            case .administrator: .admin
            }
        }
    }

    package let name: String
    package internal(set) var role: Role
    /// The places that the person is restricted to, with all below them. Nil means all.
    package internal(set) var places: [String]?
    /// Nil until the person has followed the invitation.
    var password: PasswordHash?
    package internal(set) var invitation: Setup.Token?
    /// The browsers that are signed in, oldest first.
    package internal(set) var sessions: [Setup.Token] = []

    /// For how many microseconds a link or a session is valid: a week, and a quarter of a year.
    package static let invitationLength: Int64 = 7 * 86_400_000_000
    package static let sessionLength: Int64 = 90 * 86_400_000_000
    static let sessionsMax = 16

    private static let placesMax = 32
    private static let placeBytesMax = 256

    /// A nil role or nil places stay as they are. No places mean all.
    mutating func set(_ role: Role?, places: [String]?) throws(SetupError) {
        guard places?.count ?? 0 <= Self.placesMax,
            places?.allSatisfy({ Place($0) != Place("") && $0.utf8.count <= Self.placeBytesMax }) ?? true
        else {
            throw .invalid(
                field: "places", reason: "must be at most \(Self.placesMax) places, such as Barn or Hall 1/Line 2")
        }
        self.role = role ?? self.role
        if let places { self.places = places.isEmpty ? nil : places }
        guard self.role != .administrator || self.places == nil else {
            throw .invalid(field: "places", reason: "must be empty for an administrator, who could give themselves any")
        }
    }

    /// For the audit log.
    var rights: String { role.rawValue + (places.map { " of " + $0.joined(separator: ", ") } ?? "") }

    mutating func signIn(with secret: String, at now: Instant) {
        let new = Setup.Token(of: secret, at: now, validFor: Self.sessionLength)
        sessions = (sessions.filter { $0.until > now } + [new]).suffix(Self.sessionsMax)
    }
}

extension Setup {
    /// Keeps the only administrator from locking themselves out.
    func checkStepDown(of index: Int, by author: String) throws(SetupError) {
        guard people[index].name == author, people[index].role == .administrator,
            people.count(where: { $0.role == .administrator }) == 1
        else { return }
        throw .conflict("you are the only administrator: make somebody else one first")
    }

    func index(ofPerson name: String) -> Int? {
        let name = SetupKind.folded(name)
        return people.firstIndex { SetupKind.folded($0.name) == name }
    }

    func index(ofInvitation secret: String, at now: Instant) -> Int? {
        let digest = KeyDigest(of: secret).text
        return people.firstIndex { $0.invitation.map { $0.digest == digest && $0.until > now } ?? false }
    }

    /// The person whom a link invites, while it is valid.
    package func person(invitedBy secret: String, at now: Instant) -> Person? {
        index(ofInvitation: secret, at: now).map { people[$0] }
    }

    func known(_ name: String) throws(SetupError) -> Int {
        guard let index = index(ofPerson: name) else { throw .unknown("nobody has this name: /people lists all") }
        return index
    }
}

/// A salted scrypt hash, with the parameters that made it.
struct PasswordHash: Hashable, Sendable, Codable {
    private let scrypt: Scrypt
    private let salt: Data
    private let hash: Data

    private static let saltBytes = 16

    /// A hash that no password matches. Trying it takes as long as trying a real one.
    static let nobodys = PasswordHash(scrypt: .usual, salt: Data(count: saltBytes), hash: Data())

    private init(scrypt: Scrypt, salt: Data, hash: Data) { (self.scrypt, self.salt, self.hash) = (scrypt, salt, hash) }

    /// Blocks, like `matches`.
    init?(of password: String) {
        let salt = (0..<Self.saltBytes).map { _ in UInt8.random(in: .min ... .max) }
        guard let hash = Scrypt.usual.hash(password.precomposedStringWithCanonicalMapping, salt: salt) else {
            return nil
        }
        self.init(scrypt: .usual, salt: Data(salt), hash: Data(hash))
    }

    func matches(_ password: String) -> Bool {
        guard let tried = scrypt.hash(password.precomposedStringWithCanonicalMapping, salt: Array(salt)) else {
            return false
        }
        return hash.count == tried.count && KeyDigest(tried).isEqual(to: KeyDigest(hash))
    }
}

extension AccessKey {
    init(_ person: Person, digest: [UInt8]) {
        let places = (person.places ?? []).map(Place.init)
        self.init(ofPerson: person.name, scope: person.role.scope, places: places, digest: digest)
    }
}
