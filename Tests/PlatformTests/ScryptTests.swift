import Platform
import Testing

struct ScryptTests {
    /// The second test vector of RFC 7914, section 12.
    @Test func itAgreesWithTheStandard() {
        let hash = Scrypt(cost: 1_024, blockSize: 8, parallelism: 16).hash(
            "password", salt: Array("NaCl".utf8), bytesCount: 8)
        #expect(hash == [0xFD, 0xBA, 0xBE, 0x1C, 0x9D, 0x34, 0x72, 0x00])
    }

    @Test(arguments: [
        Scrypt(cost: 3, blockSize: 8, parallelism: 1), Scrypt(cost: 1 << 30, blockSize: 8, parallelism: 1),
    ])
    func damagedParametersGiveNoHash(scrypt: Scrypt) { #expect(scrypt.hash("password", salt: [1]) == nil) }
}
