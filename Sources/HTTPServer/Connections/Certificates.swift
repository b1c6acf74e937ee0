import Foundation
package import Logging
import NIOSSL
import Platform
package import Ports
import ServiceLifecycle
import Synchronization
package import Telemetry

/// The node's TLS certificate, reloaded when its files change. Certificates are often valid for only weeks, and renewal
/// must not need a restart.
package final class Certificates: Service, CustomStringConvertible {
    private struct Files: Equatable {
        let chain: Data
        let key: Data
    }

    private struct State {
        var files: Files
        var context: NIOSSLContext
        var expiry: Expiry?
    }

    /// When the first certificate of the chain expires, and how long before that it should have been renewed, in seconds.
    private struct Expiry {
        let at: Int64
        let lifetime: Int64
        var warning = Certificates.warningMax

        init?(_ files: Files, after old: Expiry?) {
            let chain = (try? NIOSSLCertificate.fromPEMBytes(Array(files.chain))) ?? []
            guard let first = chain.min(by: { $0.notValidAfter < $1.notValidAfter }) else { return nil }
            (at, lifetime) = (Int64(first.notValidAfter), Int64(first.notValidAfter) - Int64(first.notValidBefore))
            // A short certificate that replaces a short one shows that a program renews them, usually at two thirds.
            if let old, max(old.lifetime, lifetime) < 4 * warning { warning = lifetime / 4 }
        }
    }

    private let chainPath: String
    private let keyPath: String
    private let logger: Logger
    private let state: Mutex<State>

    package var description: String { "certificate \(chainPath)" }

    /// The interval at which the files are polled.
    private static let pause = Duration.seconds(5)
    private static let fileBytesMax = 1 << 20
    /// How long before its expiry a certificate is an alarm, in seconds. For the last quarter of that time it is urgent.
    private static let warningMax: Int64 = 14 * 86_400
    private static let patience: Int64 = 10_000_000

    /// - Parameters:
    ///   - chainPath: PEM, the node's own certificate first.
    ///   - keyPath: PEM, its key.
    package init(chainPath: String, keyPath: String, logger: Logger) throws(HTTPAPIError) {
        self.chainPath = chainPath
        self.keyPath = keyPath
        self.logger = logger
        let files = try Self.readBoth(chainPath, keyPath)
        state = Mutex(
            State(
                files: files, context: try Self.context(of: files, chainPath, keyPath),
                expiry: Expiry(files, after: nil)))
    }

    var context: NIOSSLContext { state.withLock(\.context) }

    /// What `curl --pinnedpubkey` takes; nil if a chain leads to an issuer, whom clients may know.
    package var pin: String? {
        guard let chain = try? NIOSSLCertificate.fromPEMBytes(Array(state.withLock(\.files.chain))), chain.count == 1,
            let key = try? chain[0].extractPublicKey().toSPKIBytes()
        else { return nil }
        return "sha256//" + Data(SHA256.hash(key)).base64EncodedString()
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown { await self.watch() }
    }

    private func watch() async {
        var complaint: String?
        while !Task.isCancelled {
            try? await Task.sleep(for: Self.pause)
            do throws(HTTPAPIError) {
                if try update() { logger.notice("reloaded the TLS certificate", metadata: ["file": "\(chainPath)"]) }
                complaint = nil
            } catch {
                // The two files are rarely replaced at the same instant, so log only if the next poll fails too.
                if complaint == "" {
                    logger.error(
                        "the new TLS certificate cannot be used: the node keeps the old one",
                        metadata: ["error": "\(error)"])
                }
                complaint = complaint == nil ? "" : error.description
            }
        }
    }

    /// - Returns: Whether a new certificate was loaded.
    func update() throws(HTTPAPIError) -> Bool {
        let files = try Self.readBoth(chainPath, keyPath)
        guard files != state.withLock(\.files) else { return false }
        let context = try Self.context(of: files, chainPath, keyPath)
        state.withLock { $0 = State(files: files, context: context, expiry: Expiry(files, after: $0.expiry)) }
        return true
    }

    private static func readBoth(_ chainPath: String, _ keyPath: String) throws(HTTPAPIError) -> Files {
        Files(chain: try read(chainPath, "--tls-cert"), key: try read(keyPath, "--tls-key"))
    }

    private static func read(_ path: String, _ flag: String) throws(HTTPAPIError) -> Data {
        guard let file = FileHandle(forReadingAtPath: path) else {
            throw .certificate("\(flag): cannot read \(path)")
        }
        defer { try? file.close() }
        guard let data = try? file.read(upToCount: fileBytesMax), !data.isEmpty else {
            throw .certificate("\(flag): cannot read \(path), or it is empty")
        }
        return data
    }

    private static func context(
        of files: Files, _ chainPath: String, _ keyPath: String
    ) throws(HTTPAPIError) -> NIOSSLContext {
        let chain: [NIOSSLCertificate]
        do { chain = try NIOSSLCertificate.fromPEMBytes(Array(files.chain)) } catch {
            throw .certificate("--tls-cert: \(chainPath) holds no certificate in PEM")
        }
        guard !chain.isEmpty else { throw .certificate("--tls-cert: \(chainPath) holds no certificate in PEM") }
        let key: NIOSSLPrivateKey
        do { key = try NIOSSLPrivateKey(bytes: Array(files.key), format: .pem) } catch {
            throw .certificate("--tls-key: \(keyPath) holds no key in PEM, or the key is password-protected")
        }
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["http/1.1"]
        do { return try NIOSSLContext(configuration: configuration) } catch {
            throw .certificate("the key in \(keyPath) does not match the certificate in \(chainPath) (\(error))")
        }
    }
}

extension Certificates: TroubleSource {
    package func troubles(at time: Instant) -> [Trouble] {
        guard let expiry = state.withLock(\.expiry), case let left = expiry.at - time.microseconds / 1_000_000,
            left < expiry.warning
        else { return [] }
        let date = LocalClock.utc.date(of: Instant(microseconds: expiry.at * 1_000_000))
        let verb: Wording = left > 0 ? "expires" : "expired"
        return [
            Trouble(
                .certificate, of: date, left < expiry.warning / 4 ? .high : .medium, after: Self.patience,
                "A certificate in \(chainPath) \(verb) on \(date), after which devices and "
                    + "browsers refuse the node. Get a new one from its issuer and put it there; the node needs no restart"
            )
        ]
    }
}
