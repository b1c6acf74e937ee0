import CDatabases
import Glibc

/// Chooses the root certificates when the URL requires verification but names no CAs.
///
/// libpq uses `~/.postgresql/root.crt` and refuses to connect without it. Version 16 added `sslrootcert=system`, which
/// older versions treat as a file name
/// (https://www.postgresql.org/docs/16/libpq-connect.html#LIBPQ-CONNECT-SSLROOTCERT). Here the system's CAs are the
/// default if that file is missing, and `system` works with every version.
enum TrustedRoots {
    private static let system = "system"
    private static let firstLibraryWithSystem: Int32 = 160_000

    /// Where distributions keep all CAs in one file: Debian, Ubuntu, Alpine; Fedora; SUSE; others.
    private static let bundles = [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
        "/etc/ssl/cert.pem",
    ]

    static func complete(_ options: inout [String: String]) {
        let named = options["sslrootcert"] ?? variable("PGSSLROOTCERT")
        if named == system {
            if PQlibVersion() < firstLibraryWithSystem { trustSystem(&options) }
        } else if named == nil, ["verify-ca", "verify-full"].contains(options["sslmode"] ?? variable("PGSSLMODE")) {
            if let own { options["sslrootcert"] = own } else { trustSystem(&options) }
        }
    }

    /// Public CAs issue certificates for any domain, so they prove nothing without a host name check.
    private static func trustSystem(_ options: inout [String: String]) {
        guard let bundle else { return }
        options["sslrootcert"] = bundle
        options["sslmode"] = "verify-full"
    }

    private static var own: String? {
        let home = variable("HOME") ?? getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) }
        return home.map { $0 + "/.postgresql/root.crt" }.flatMap { access($0, F_OK) == 0 ? $0 : nil }
    }

    /// The system's CA bundle. OpenSSL's `SSL_CERT_FILE` takes precedence.
    private static var bundle: String? {
        ([variable("SSL_CERT_FILE")].compactMap { $0 } + bundles).first { access($0, R_OK) == 0 }
    }

    private static func variable(_ name: String) -> String? {
        getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }
}
