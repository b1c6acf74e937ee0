import HTTPClient
import Harness
import NIOCore
import NIOSSL
import Node
import Ports
import Telemetry
import Testing

/// The way from a node to a receiver: certificates, and a real proxy.
@Suite(.timeLimit(.minutes(2))) struct WebhookRouteTests {
    private static let taken = PostAnswer.answered(status: 204, retryAfter: nil)
    private static let needsProxy = ConditionTrait.enabled(
        if: Programs.find("tinyproxy") != nil, "NO tinyproxy HERE: install tinyproxy-bin")
    private static let needsOpenSSL = ConditionTrait.enabled(
        if: TestAuthority.program != nil, Comment(rawValue: TestAuthority.advice))

    private static func post(to text: String, _ environment: [String: String]) async throws -> PostAnswer {
        let url = try #require(WebhookURL(text))
        let poster = WebhookPoster([url], secret: nil, version: "9", environment: environment)
        let key = AlertDelivery.Key(alert: "d/t/1", event: .start, target: url.target.id)
        let answer = await poster.post(
            AlertDelivery(key: key, body: Array("{}".utf8), created: .epoch, next: .epoch), at: .epoch)
        await poster.close()
        return answer
    }

    private static func reason(_ answer: PostAnswer) -> String {
        if case .unanswered(let reason) = answer { reason } else { "it was answered: \(answer)" }
    }

    private static func receiver(_ identity: TestAuthority.Identity) async throws -> AlertReceiver {
        let context = try NIOSSLContext(
            configuration: .makeServerConfiguration(
                certificateChain: NIOSSLCertificate.fromPEMFile(identity.certificate).map { .certificate($0) },
                privateKey: .privateKey(NIOSSLPrivateKey(file: identity.key, format: .pem))))
        return try await AlertReceiver([]) {
            try $0.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: context))
        }
    }

    @Test(needsProxy, needsOpenSSL, arguments: [false, true])
    func certificatesAreChecked(throughProxy: Bool) async throws {
        let (authority, proxy) = (try TestAuthority(), try WebProxy())
        let right = try await Self.receiver(try authority.issue(for: "IP:127.0.0.1"))
        let misnamed = try await Self.receiver(try authority.issue(for: "DNS:other.example"))
        let plain = throughProxy ? ["https_proxy": proxy.url] : [:]
        let trusting = plain.merging(["SSL_CERT_FILE": authority.certificate]) { $1 }
        let unknown = try await Self.post(to: "https://127.0.0.1:\(right.port)/", plain)
        let wrongName = try await Self.post(to: "https://127.0.0.1:\(misnamed.port)/", trusting)
        #expect([unknown, wrongName].allSatisfy { Self.reason($0).contains("trusts a certificate") })
        #expect(right.requests.isEmpty && misnamed.requests.isEmpty)
        // A poster that trusts the authority gets through, so only the verification stopped the others.
        #expect(try await Self.post(to: "https://127.0.0.1:\(right.port)/", trusting) == Self.taken)
        #expect(right.requests.count == 1)
        let tunnels = [right, misnamed, right].map { "CONNECT 127.0.0.1:\($0.port)" }
        #expect(proxy.requests == (throughProxy ? tunnels : []))
        withExtendedLifetime(authority) {}
        for receiver in [right, misnamed] { await receiver.close() }
    }

    @Test(needsProxy) func theProxyIsUsedExceptForTheListedHosts() async throws {
        let (receiver, proxy) = (try await AlertReceiver(), try WebProxy())
        let environment = ["http_proxy": proxy.url, "no_proxy": "example.org, 127.0.0.1"]
        #expect(try await Self.post(to: receiver.url, environment) == Self.taken)
        #expect(proxy.requests.isEmpty)
        #expect(try await Self.post(to: receiver.url, ["http_proxy": proxy.url]) == Self.taken)
        #expect(proxy.requests == ["POST \(receiver.url)"] && receiver.requests.count == 2)
        await receiver.close()
    }

    /// The receiver has never seen the alert, so the reason must point to the proxy.
    @Test(needsProxy, arguments: ["http", "https"]) func aProxyThatWantsALoginIsNoAnswer(scheme: String) async throws {
        let (receiver, proxy) = (try await AlertReceiver(), try WebProxy(login: ("anna", "right")))
        let (variable, url) = ("\(scheme)_proxy", "\(scheme)://127.0.0.1:\(receiver.port)/")
        let reason = Self.reason(try await Self.post(to: url, [variable: proxy.url]))
        #expect(reason == "the proxy answered 407; check the user and the password in \(variable)")
        let wrong = Self.reason(try await Self.post(to: url, [variable: "http://anna:wrong@127.0.0.1:\(proxy.port)"]))
        #expect(wrong.contains("the proxy") && wrong.contains(variable) && !wrong.contains("wrong"), "\(wrong)")
        #expect(receiver.requests.isEmpty)
        let login = ["http_proxy": "http://anna:right@127.0.0.1:\(proxy.port)"]
        #expect(try await Self.post(to: receiver.url, login) == Self.taken)
        await receiver.close()
    }

    @Test func aProxyThatIsAwayIsNamedWithoutItsPassword() async throws {
        let environment = ["all_proxy": "http://anna:zebra@127.0.0.1:\(try LoopbackPort.free())"]
        let reason = Self.reason(try await Self.post(to: "http://127.0.0.1:1/", environment))
        #expect(reason.contains("all_proxy") && !reason.contains("zebra"), "\(reason)")
    }

    @Test(
        arguments: [
            ("https", "chat.example", ["https_proxy": "p:1", "HTTPS_PROXY": "q:1", "all_proxy": "r:1"], "p:1"),
            ("https", "chat.example", ["https_proxy": "", "HTTPS_PROXY": "q:1"], "q:1"),
            ("https", "chat.example", ["http_proxy": "p:1"], nil),
            ("http", "chat.example", ["HTTP_PROXY": "p:1"], nil),
            ("http", "chat.example", ["ALL_PROXY": "socks5h://p:1"], "socks5h://p:1"),
            ("http", "127.0.0.1", ["http_proxy": "http://p:1"], nil),
            ("http", "localhost", ["http_proxy": "p:1"], nil),
            ("http", "::1", ["http_proxy": "p:1"], nil),
            ("http", "127.0.0.1", ["http_proxy": "localhost:1"], "localhost:1"),
        ] as [(String, String, [String: String], String?)])
    func theVariablesChooseTheProxy(scheme: String, host: String, environment: [String: String], proxy: String?) {
        #expect(ProxyChoice(scheme: scheme, host: host, port: 80, environment: environment)?.address == proxy)
    }

    @Test(
        arguments: [
            ("a.plant.example", "plant.example", true), ("a.plant.example", "*.plant.example", true),
            ("Plant.example.", "x .PLANT.example", true), ("myplant.example", "plant.example", false),
            ("h", "x,*", true), ("10.1.2.3", "*", true), ("h", "h:80", true), ("h", "h:81", false), ("h", ".", false),
            ("10.1.2.3", "10.1.2.3:80", true), ("10.1.2.3", "2.3", false), ("10.17.2.3", "10.16.0.0/12", true),
            ("10.32.2.3", "10.16.0.0/12", false), ("10.1.2.3", "10.0.0.0/33", false), ("fd00::80", "fd00::80", true),
            ("fd00::1", "[fd00:0::1]:80", true), ("fd00::1", "fc00::/7", true), ("fd00::1", "10.0.0.0/0", false),
        ] as [(String, String, Bool)])
    func listedHostsAreReachedDirectly(host: String, list: String, isDirect: Bool) {
        let environment = ["http_proxy": "p:1", "no_proxy": list]
        #expect((ProxyChoice(scheme: "http", host: host, port: 80, environment: environment) == nil) == isDirect)
    }
}
