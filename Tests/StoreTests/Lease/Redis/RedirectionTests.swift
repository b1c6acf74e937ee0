import Testing

@testable import Lease
@testable import Store

/// The replies with which a Redis Cluster names the node that has a key.
@Suite struct RedirectionTests {
    @Test(
        arguments: [
            ("MOVED 3999 127.0.0.1:6381", "127.0.0.1", 6_381), ("ASK 1 ::1:7000", "::1", 7_000),
            ("MOVED 3999 :6381", nil, 6_381), ("MOVED 3999 ?:6381", nil, 6_381),
            ("MOVED 3999 redis-1.example:6381", "redis-1.example", 6_381),
        ] as [(String, String?, UInt16)])
    func redirectionsAreRead(text: String, host: String?, port: UInt16) throws {
        let way = try #require(Redirection(text))
        #expect(way.host == host && way.port == port)
    }

    @Test(arguments: [
        "MOVED", "MOVED 1", "MOVED 1 host", "MOVED 1 host:0", "MOVED 1 host:70000", "ERR MOVED 1 h:1", "",
    ])
    func otherErrorsAreNone(text: String) { #expect(Redirection(text) == nil) }
}
