import CWorkbook

/// A piece of an XML document. Names have no prefixes.
enum XMLPiece {
    case start(String, [String: String])
    case text(String)
    case end(String)
}

/// Reads one XML file of a zip archive in pieces.
final class ZipPart {
    static let signature: [UInt8] = [0x50, 0x4B, 3, 4]
    private static let chunkBytesCount = 16 << 10
    /// Expat holds an unfinished tag in memory.
    private static let tagBytesMax = 16 << 20

    private let file: NamedFile
    private let archive: unzFile
    private let parser: XML_Parser
    private var pieces: [XMLPiece] = []
    private var bytesSincePiece = 0
    private var unpackedCount = 0
    private var isEnded = false

    /// - Returns: nil if the archive has no such file.
    init?(_ name: String, in file: NamedFile) throws {
        guard let archive = unzOpen64(file.path) else { throw Self.damage(of: file) }
        let ignoresCase: Int32 = 2
        guard unzLocateFile(archive, name, ignoresCase) == UNZ_OK, unzOpenCurrentFile(archive) == UNZ_OK,
            let parser = XML_ParserCreate(nil)
        else {
            unzClose(archive)
            return nil
        }
        (self.file, self.archive, self.parser) = (file, archive, parser)
        XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
        XML_SetStartElementHandler(parser) { ZipPart.add(.start(ZipPart.name($1), ZipPart.attributes($2)), to: $0) }
        XML_SetEndElementHandler(parser) { ZipPart.add(.end(ZipPart.name($1)), to: $0) }
        XML_SetCharacterDataHandler(parser) {
            ZipPart.add(
                .text(String(decoding: UnsafeRawBufferPointer(start: $1, count: Int($2)), as: UTF8.self)), to: $0)
        }
    }

    deinit {
        XML_ParserFree(parser)
        unzClose(archive)
    }

    static func damage(of file: NamedFile) -> InputError {
        InputError("\(file): the workbook is damaged; copy the file again, or save it as CSV")
    }

    /// - Returns: nil at the end.
    func next() throws -> [XMLPiece]? {
        guard !isEnded else { return nil }
        var chunk = [CChar](repeating: 0, count: Self.chunkBytesCount)
        let count = unzReadCurrentFile(archive, &chunk, UInt32(chunk.count))
        isEnded = count <= 0
        pieces = []
        unpackedCount += Int(count)
        guard unpackedCount <= file.unpackedBytesMax else { throw InputFile.tooLarge(file.description) }
        // Closing the file compares its checksum.
        guard count >= 0, XML_Parse(parser, chunk, count, isEnded ? 1 : 0) == XML_STATUS_OK,
            !isEnded || unzCloseCurrentFile(archive) == UNZ_OK
        else { throw Self.damage(of: file) }
        bytesSincePiece = pieces.isEmpty ? bytesSincePiece + Int(count) : 0
        guard bytesSincePiece <= Self.tagBytesMax else { throw Self.damage(of: file) }
        return pieces
    }

    func read(_ take: (XMLPiece) throws -> Void) throws {
        while let pieces = try next() { try pieces.forEach(take) }
    }

    private static func add(_ piece: XMLPiece, to part: UnsafeMutableRawPointer?) {
        if let part { Unmanaged<ZipPart>.fromOpaque(part).takeUnretainedValue().pieces.append(piece) }
    }

    private static func name(_ text: UnsafePointer<CChar>?) -> String {
        text.flatMap { String(cString: $0).split(separator: ":").last.map(String.init) } ?? ""
    }

    private static func attributes(_ list: UnsafeMutablePointer<UnsafePointer<CChar>?>?) -> [String: String] {
        var (all, index) = ([String: String](), 0)
        while let key = list?[index], let value = list?[index + 1] {
            all[name(key)] = String(cString: value)
            index += 2
        }
        return all
    }
}
