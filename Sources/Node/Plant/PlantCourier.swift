import Core
import Pipeline
import Plant
import Platform
import Ports
import Telemetry
import Transport

/// Carries the plant from peers to a node that cannot reach its store.
actor PlantCourier {
    enum Outcome: Equatable {
        case taken(FlockID)
        /// A peer is there and has not given its plant. Release 0.3 cannot.
        case withheld
        case nobodyHasOne
    }

    /// How many peers one round asks.
    private static let askedMax = 8
    /// For how many microseconds after its last page an encoded copy is kept.
    private static let encodedFor: Int64 = 5_000_000

    private let book: PlantBook
    private let peers: Peers
    private let clock = SystemClock()
    private(set) var flock: FlockID?
    private var encoded: (digest: Int64, bytes: [UInt8], at: Moment)?
    /// The digests of the last copies that were taken, which may lack what this node has.
    private var taken: [Int64] = []

    init(book: PlantBook, peers: Peers, flock: FlockID?) { (self.book, self.peers, self.flock) = (book, peers, flock) }

    func belong(to flock: FlockID) { self.flock = flock }

    func answer(_ call: PlantCall) async -> PlantPage {
        let copy = await book.copy
        let digest = copy.plant.facts.digest
        guard copy.plant.isKnown else { return PlantPage(of: nil) }
        guard let offset = call.offset else { return PlantPage(of: flock, digest: digest) }
        if offset == 0, encoded?.digest != digest {
            var writer = ByteWriter()
            copy.whole.encode(into: &writer)
            encoded = (digest, writer.bytes, clock.moment)
        }
        encoded?.at = clock.moment
        guard let encoded else { return PlantPage(of: nil) }
        return PlantPage(
            of: flock, digest: encoded.digest, bytes: Array(encoded.bytes.dropFirst(offset).prefix(PlantPage.bytesMax)))
    }

    func tidy() {
        if let encoded, clock.moment.microseconds(since: encoded.at) > Self.encodedFor { self.encoded = nil }
    }

    /// Takes what these nodes have, unless they are of another flock.
    func fetch(from addresses: [MemberAddress]) async -> Outcome {
        var (hasTaken, isWithheld) = (false, false)
        await withTaskGroup(of: (MemberAddress, Result<PlantPage, any Error>).self) { [peers] group in
            for address in addresses.shuffled().prefix(Self.askedMax) {
                group.addTask {
                    do { return (address, .success(try await peers.ask(PlantCall(offset: nil), at: address))) } catch {
                        return (address, .failure(error))
                    }
                }
            }
            for await (address, answer) in group {
                if case .failure(ClusterActorError.unknownCall) = answer { isWithheld = true }
                guard let page = try? answer.get(), let theirs = page.flock, flock ?? theirs == theirs else { continue }
                if await take(page.digest, from: address) {
                    (flock, hasTaken) = (theirs, true)
                } else {
                    isWithheld = true
                }
            }
        }
        if hasTaken, let flock { return .taken(flock) }
        return isWithheld ? .withheld : .nobodyHasOne
    }

    private func take(_ digest: Int64, from address: MemberAddress) async -> Bool {
        let own = await book.copy.plant
        if own.isKnown, own.facts.digest == digest || taken.contains(digest) { return true }
        var (bytes, last): ([UInt8], PlantPage?) = ([], nil)
        repeat {
            guard let page = try? await peers.ask(PlantCall(offset: bytes.count), at: address), page.flock != nil,
                last?.digest ?? page.digest == page.digest
            else { return false }
            bytes += page.bytes
            last = page
        } while last?.bytes.count == PlantPage.bytesMax && bytes.count < PlantPage.copyBytesMax
        let parcel = try? ByteReader.read(all: bytes) { reader throws(FormatError) in try PlantParcel(decoding: &reader)
        }
        guard let parcel else { return false }
        await book.take(parcel)
        taken = (taken + [digest]).suffix(Self.askedMax)
        return true
    }
}
