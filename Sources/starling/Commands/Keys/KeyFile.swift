import Formats
import Foundation
import Gate
import Ports
import Setup
import Telemetry

/// The nodes' file of API keys, read as they read it.
struct KeyFile {
    /// As many digits of a digest as a node shows for a key without a name.
    private static let digitsCount = 8

    let bytes: [UInt8]
    let list: KeyList

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        list = KeyList(String(decoding: bytes, as: UTF8.self))
    }

    static func id(of entry: KeyEntry) -> String { String(AccessKey(entry).digest.text.prefix(digitsCount)) }

    static func scopes(of entry: KeyEntry) -> String {
        Scope.allCases.filter(entry.scopes.contains).map(\.rawValue).joined(separator: "+")
    }

    static func text(of entry: KeyEntry) -> String {
        "\(id(of: entry)) (\(entry.name.map { $0 + ", " } ?? "")\(scopes(of: entry)))"
    }

    /// The key with this name, or whose digest begins with these digits.
    func entry(called text: String) throws -> KeyEntry {
        let found = list.entries.filter { entry in
            let key = AccessKey(entry)
            return key.name == text || (text.count >= Self.digitsCount && key.digest.text.hasPrefix(text.lowercased()))
        }
        // The text is not repeated, because it may be a key.
        guard let first = found.first else { throw Failure("no key has that name or id; see 'starling keys list'") }
        guard Set(found.map { AccessKey($0).digest }).count == 1 else {
            throw Failure("\(found.count) keys match: \(found.map(Self.text).abridged). Give the id")
        }
        return first
    }

    /// The file without any entry of that key. Comments and all other entries keep their bytes.
    func removing(_ entry: KeyEntry) throws -> KeyFile {
        let digest = AccessKey(entry).digest
        let others = list.entries.filter { AccessKey($0).digest != digest }
        guard !others.isEmpty else {
            throw Failure(
                "this is the last key, and nodes ignore a file without keys. Add another first: 'starling keys new'")
        }
        func holdsKey(_ part: ArraySlice<UInt8>) -> Bool {
            KeyFile(Array(part)).list.entries.contains { AccessKey($0).digest == digest }
        }
        let (comma, feed) = (UInt8(ascii: ","), UInt8(ascii: "\n"))
        let lines = bytes.split(separator: feed, omittingEmptySubsequences: false).compactMap { line -> [UInt8]? in
            guard holdsKey(line) else { return Array(line) }
            let kept = line.split(separator: comma).filter { !holdsKey($0) }
            return kept.isEmpty ? nil : Array(kept.joined(separator: [comma]))
        }
        let rest = KeyFile(Array(lines.joined(separator: [feed])))
        guard rest.list.entries == others else {
            throw Failure("removing this key would affect others; mend the lines that 'starling keys list' warns of")
        }
        return rest
    }

    /// Replaces the file in one step, and keeps its owner and permissions, so that the nodes can still read it.
    func write(to path: String) throws {
        let target = URL(filePath: path).resolvingSymlinksInPath().path
        let staged = try StagedFile(for: target)
        guard let handle = FileHandle(forWritingAtPath: staged.path) else {
            throw Failure("cannot write \(staged.path)")
        }
        defer { try? handle.close() }
        do { try handle.write(contentsOf: bytes) } catch {
            throw Failure("cannot write \(staged.path): \(error.localizedDescription)")
        }
        var status = stat()
        guard stat(target, &status) == 0, fchown(handle.fileDescriptor, status.st_uid, status.st_gid) == 0,
            fchmod(handle.fileDescriptor, status.st_mode & 0o777) == 0
        else { throw Failure("cannot keep the owner of \(path); run this command with sudo") }
        try staged.publish()
    }
}
