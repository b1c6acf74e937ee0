import Foundation
import MQTTCore
import NIOSSL
import Telemetry

/// `mqtt://user:password@host:port`, or with TLS `mqtts://…?sslrootcert=PATH&sslcert=PATH&sslkey=PATH`.
///
/// The parameters are named as in PostgreSQL's addresses. Descriptions and mirrors omit the password.
struct BrokerAddress: Sendable, CustomStringConvertible, CustomReflectable {
    let isEncrypted: Bool
    let host: String
    let port: Int
    let user: String?
    let password: String?
    /// The query as it was written, with its `?`. It names only files.
    let parameters: String
    private let files: AddressParameters

    private static let bytesMax = 4_096

    init(_ text: String) throws(MQTTSettingsError) {
        guard text.hasPrefix("mqtt://") || text.hasPrefix("mqtts://") else {
            throw Self.mistake("write the address as mqtt://host:1883 or mqtts://host:8883; WebSockets are not spoken")
        }
        guard text.utf8.count <= Self.bytesMax, let url = URLComponents(string: text), let host = url.host,
            !host.isEmpty, ["", "/"].contains(url.path), url.fragment == nil
        else {
            throw Self.mistake(
                "write the address as mqtt://user:password@host:1883, without a path, and an IPv6 host as [::1]; within "
                    + "an address, write / ? # @ and % of user and password as %2F %3F %23 %40 and %25")
        }
        guard (1...65_535).contains(url.port ?? 1) else { throw Self.mistake("the port must be from 1 to 65535") }
        parameters = url.percentEncodedQuery.map { "?" + $0 } ?? ""
        isEncrypted = url.scheme == "mqtts"
        self.host = host.trimmingCharacters(in: ["[", "]"])
        port = url.port ?? (isEncrypted ? 8883 : 1883)
        user = url.user.flatMap { $0.isEmpty ? nil : $0 }
        password = url.password
        guard user != nil || password == nil else { throw Self.mistake("a password needs a user name") }
        let known =
            isEncrypted ? [AddressParameters.authorities, AddressParameters.certificate, AddressParameters.key] : []
        guard let files = AddressParameters(url.percentEncodedQuery?[...] ?? "", known: known) else {
            throw Self.mistake(
                "only mqtts:// takes parameters: sslrootcert, sslcert and sslkey; write a ? in a password as %3F")
        }
        self.files = files
        guard (files[AddressParameters.certificate] == nil) == (files[AddressParameters.key] == nil) else {
            throw Self.mistake("a client certificate needs both sslcert and sslkey")
        }
        _ = try tlsContext()
    }

    private static func mistake(_ text: String) -> MQTTSettingsError {
        MQTTSettingsError(field: .address, reason: text)
    }

    /// Reads the files anew, so that a renewed certificate takes effect with the next connection.
    /// - Returns: nil without TLS.
    func tlsContext() throws(MQTTSettingsError) -> NIOSSLContext? {
        guard isEncrypted else { return nil }
        func read<Value>(_ name: String, _ load: (String) throws -> [Value]) throws(MQTTSettingsError) -> [Value]? {
            guard let path = files[name] else { return nil }
            // Reading a pipe or a device might never end.
            var status = stat()
            guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, let values = try? load(path),
                !values.isEmpty
            else {
                throw Self.mistake("\(name): \(path) cannot be read, or is no PEM file of that kind")
            }
            return values
        }
        var tls = TLSConfiguration.makeClientConfiguration()
        tls.minimumTLSVersion = .tlsv12
        if let roots = try read(AddressParameters.authorities, NIOSSLCertificate.fromPEMFile) {
            tls.trustRoots = .certificates(roots)
        }
        tls.certificateChain =
            try read(AddressParameters.certificate, NIOSSLCertificate.fromPEMFile)?.map { .certificate($0) } ?? []
        tls.privateKey = try read(AddressParameters.key) { [try NIOSSLPrivateKey(file: $0, format: .pem)] }?.first.map {
            .privateKey($0)
        }
        do { return try NIOSSLContext(configuration: tls) } catch {
            throw Self.mistake("TLS cannot be set up: \(error)")
        }
    }

    var place: String { "\(host.contains(":") ? "[\(host)]" : host):\(port)" }
    var description: String { "\(isEncrypted ? "mqtts" : "mqtt")://\(place)" }
    var customMirror: Mirror { Mirror(self, children: ["address": description]) }
}
