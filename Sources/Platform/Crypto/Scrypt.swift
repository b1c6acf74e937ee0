import CCrypto

/// The password hash of RFC 7914, from the system's OpenSSL.
package struct Scrypt: Hashable, Sendable, Codable {
    package let cost: UInt64
    package let blockSize: UInt64
    package let parallelism: UInt64

    /// 16 MiB, which a small machine can spare. OWASP's Password Storage Cheat Sheet lists it among its equal choices.
    package static let usual = Scrypt(cost: 1 << 14, blockSize: 8, parallelism: 5)
    /// Stored parameters that need more memory or more rounds are refused.
    private static let memoryBytesMax: UInt64 = 64 << 20
    private static let parallelismMax: UInt64 = 16

    package init(cost: UInt64, blockSize: UInt64, parallelism: UInt64) {
        (self.cost, self.blockSize, self.parallelism) = (cost, blockSize, parallelism)
    }

    /// Blocks for a fraction of a second.
    /// - Returns: nil if the parameters are not valid.
    package func hash(_ password: String, salt: [UInt8], bytesCount: Int = 32) -> [UInt8]? {
        guard parallelism <= Self.parallelismMax else { return nil }
        var hash = [UInt8](repeating: 0, count: bytesCount)
        let status = EVP_PBE_scrypt(
            password, password.utf8.count, salt, salt.count, cost, blockSize, parallelism, Self.memoryBytesMax, &hash,
            bytesCount)
        guard status == 1 else {
            // libpq reads the same per-thread error queue.
            ERR_clear_error()
            return nil
        }
        return hash
    }
}
