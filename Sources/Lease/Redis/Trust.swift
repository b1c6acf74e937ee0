import Glibc
import NIOCore
import NIOSSL

extension RedisURL {
    /// Loads the `sslrootcert=` certificates, so that an unusable file is rejected at startup.
    package func check() throws(RedisURLError) {
        if isEncrypted { _ = try Trust.context(of: self) }
    }
}

/// The tunnel's TLS configuration. The server's certificate must match the URL's host and come from a CA in the
/// `sslrootcert` file or, only if there is none, from a system CA.
enum Trust {
    /// Builds a context for each connection, so that a replaced file takes effect on reconnect.
    static func context(of address: RedisURL) throws(RedisURLError) -> NIOSSLContext {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.certificateVerification = .fullVerification
        configuration.shutdownTimeout = .milliseconds(RedisLimits.tlsShutdownMilliseconds)
        if let path = address.rootsPath { configuration.trustRoots = .certificates(try roots(path)) }
        do { return try NIOSSLContext(configuration: configuration) } catch {
            throw RedisURLError(description: "TLS cannot be set up: \(error)")
        }
    }

    private static func roots(_ path: String) throws(RedisURLError) -> [NIOSSLCertificate] {
        func fail(_ why: String) -> RedisURLError {
            RedisURLError(
                description:
                    """
                    sslrootcert: \(path) \(why): name a file with the trusted CA certificates in PEM, or omit \
                    sslrootcert to use the system's CAs
                    """)
        }
        guard let file = fopen(path, "re") else { throw fail("cannot be read (\(String(cString: strerror(errno))))") }
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: RedisLimits.rootsBytesMax + 1)
        let count = bytes.withUnsafeMutableBytes { fread($0.baseAddress, 1, $0.count, file) }
        guard count <= RedisLimits.rootsBytesMax else { throw fail("is too large for a CA bundle") }
        guard let found = try? NIOSSLCertificate.fromPEMBytes(Array(bytes.prefix(count))), !found.isEmpty else {
            throw fail("holds no certificate in PEM")
        }
        return found
    }
}
