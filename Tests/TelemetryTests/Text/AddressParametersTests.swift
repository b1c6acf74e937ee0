import Telemetry
import Testing

@Suite struct AddressParametersTests {
    private static let known = [AddressParameters.authorities, "tls"]

    @Test func valuesAreDecodedOnceAndTheLastOneCounts() throws {
        let given = try #require(AddressParameters("sslrootcert=x&tls=a=b&sslrootcert=/a%2520+%26", known: Self.known))
        #expect(given[AddressParameters.authorities] == "/a%20+&" && given["tls"] == "a=b" && given.count == 3)
        #expect(AddressParameters("", known: [])?.count == 0)
    }

    @Test(arguments: ["other=1", "tls", "tls=", "tls=a&", "tls=%4", "tls=%00", "tls=%ff", "=a"])
    func mistakesAreRefused(query: String) {
        #expect(AddressParameters(query[...], known: Self.known) == nil)
    }
}
