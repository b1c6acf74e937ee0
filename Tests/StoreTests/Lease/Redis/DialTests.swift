import Harness
import Testing

@testable import Lease
@testable import Store

/// Connecting to a host name that has several addresses.
@Suite struct DialTests {
    private static func place(_ port: UInt16) throws -> ResolvedAddress {
        guard case .places(let places)? = NameLookup(of: "127.0.0.1", port: port).wait(until: .now + .seconds(60))
        else { throw HarnessError("127.0.0.1 has no address") }
        return try #require(places.first)
    }

    @Test func anAddressThatRefusesIsFollowedByTheNext() throws {
        let server = try SilentServer()
        let places = [try Self.place(try LoopbackPort.free()), try Self.place(server.port)]
        let line = try Dial.connect(places, until: .now + .seconds(60))
        #expect(line.number >= 0)
        #expect(throws: DialError.self) { _ = try Dial.connect([places[0]], until: .now + .seconds(60)) }
    }

    @Test func anAddressThatIsSilentHasItsShareOfTheTime() throws {
        let (full, server) = (try SilentServer(listenBacklog: 0), try SilentServer())
        let places = [try Self.place(full.port), try Self.place(server.port)]
        let guests = try Self.fill(places[0])
        // A busy machine can miss the second address's share. Without a share, every attempt would fail.
        let deadline = Deadline(in: .seconds(60))
        var started = ContinuousClock.now
        while (try? Guest(Dial.connect(places, until: started + .seconds(2)))) == nil {
            try #require(!deadline.isPast, "the second address is never reached")
            started = .now
        }
        #expect(ContinuousClock.now - started >= .seconds(1), "the first had its half")
        guests.forEach { $0.close() }
    }

    /// Opens connections until the listen backlog is full.
    private static func fill(_ place: ResolvedAddress) throws -> [Guest] {
        var guests: [Guest] = []
        while guests.count < 16 {
            do throws(DialError) {
                guests.append(Guest(try Dial.connect([place], until: .now + .milliseconds(300))))
            } catch {
                #expect(error.description == "no connection in time")
                return guests
            }
        }
        throw HarnessError("the kernel takes any number of clients")
    }
}

/// Boxes a noncopyable connection so that it can be stored in an array.
private final class Guest {
    private var line: Descriptor?

    init(_ line: consuming Descriptor) { self.line = consume line }

    func close() { line = nil }
}
