import HTTPClient
import Harness
import Testing

@Suite(.timeLimit(.minutes(2))) struct HTTPClientTests {
    private static func client(connections: Int = 8, redirects: Int = 0) -> HTTPClient {
        var settings = HTTPClient.Settings()
        (settings.connectionsPerServerMax, settings.redirectsMax, settings.environment) = (connections, redirects, [:])
        return HTTPClient(settings)
    }

    private static func call(_ url: String, _ method: HTTPCall.Method = .post, seconds: Double = 100) -> HTTPCall {
        HTTPCall(method, url, timeout: .seconds(seconds), answerBytesMax: 5)
    }

    private static func failure(_ call: HTTPCall, by client: HTTPClient) async -> String? {
        do { _ = try await client.send(call) } catch { return error.description }
        return nil
    }

    @Test func moreCallsThanConnectionsAllArriveOnce() async throws {
        let (receiver, client) = (try await AlertReceiver(), Self.client(connections: 3))
        try await withThrowingTaskGroup { group in
            for number in 0..<500 {
                group.addTask {
                    var call = Self.call(receiver.url)
                    call.body = [0, UInt8(number / 256), UInt8(number % 256)]
                    let answer = try await client.send(call)
                    #expect(answer.status == 204)
                }
            }
            try await group.waitForAll()
        }
        #expect(receiver.requests.count == 500 && Set(receiver.requests.map(\.body)).count == 500)
        await client.close()
        await receiver.close()
    }

    @Test(arguments: [true, false]) func runningAndWaitingCallsEndAtOnce(byCancelling: Bool) async throws {
        let (receiver, client) = (try await AlertReceiver([.hang]), Self.client(connections: 1))
        let calls = (0..<3).map { _ in Task { await Self.failure(Self.call(receiver.url), by: client) } }
        try await until { !receiver.requests.isEmpty }
        if byCancelling { receiver.behave([.hang, .hang]) } else { await client.close() }
        for call in calls where byCancelling { call.cancel() }
        for call in calls { #expect(await call.value == "cancelled") }
        await client.close()
        await receiver.close()
    }

    @Test func aRedirectKeepsMethodAndBodyAndDotsStayInThePath() async throws {
        let receiver = try await AlertReceiver([.status(301, headers: [("location", "/moved")])])
        let client = Self.client(redirects: 1)
        var call = Self.call(receiver.url + "/../a b", .put)
        call.body = [1, 2]
        #expect(try await client.send(call).status == 204)
        #expect(receiver.requests.map(\.path) == ["/hook/../a%20b", "/moved"])
        #expect(receiver.requests.allSatisfy { $0.method == "PUT" && $0.body == [1, 2] })
        await client.close()
        await receiver.close()
    }

    @Test func aRedirectToAnotherServerLeavesTheKeyBehind() async throws {
        let other = try await AlertReceiver()
        let receiver = try await AlertReceiver([.status(303, headers: [("location", other.url)])])
        let client = Self.client(redirects: 1)
        var call = Self.call(receiver.url, .delete)
        call.headers = [("authorization", "Bearer k")]
        #expect(try await client.send(call).status == 204)
        #expect(receiver.requests.map { $0.headers["authorization"] } == ["Bearer k"])
        #expect(other.requests.map(\.method) == ["GET"] && other.requests.first?.headers["authorization"] == nil)
        await client.close()
        for server in [receiver, other] { await server.close() }
    }

    @Test func longAnswersAndOtherProtocolsAreRefused() async throws {
        let receiver = try await AlertReceiver([.drip, .status(302, headers: [("location", "file:///dev/null")])])
        let client = Self.client(redirects: 1)
        #expect(await Self.failure(Self.call(receiver.url), by: client) == "the answer is longer than 5 bytes")
        #expect(await Self.failure(Self.call(receiver.url, .get), by: client)?.hasPrefix("not a valid") == true)
        #expect(await Self.failure(Self.call("file:///dev/null"), by: client)?.hasPrefix("not a valid") == true)
        await client.close()
        await receiver.close()
    }
}
