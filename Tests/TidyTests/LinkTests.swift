import Foundation
import Testing

/// Checks that the manual's links, and the pages that other files name, exist.
@Suite struct LinkTests {
    private static let decisions = "docs/develop/decisions"

    /// The paths below a folder, without those in hidden folders, which hold the data of local runs.
    private static func paths(below folder: String) throws -> [String] {
        try Repository.files(in: folder).filter { !$0.hasPrefix(".") }.flatMap { name -> [String] in
            let path = "\(folder)/\(name)"
            var isFolder: ObjCBool = false
            _ = FileManager.default.fileExists(atPath: "\(Repository.root.path)/\(path)", isDirectory: &isFolder)
            guard isFolder.boolValue else { return [path] }
            return try paths(below: path)
        }
    }

    /// The anchors that GitHub gives the headings of a page.
    private static func anchors(in page: String) -> Set<String> {
        var anchors: Set<String> = []
        var isCode = false
        for line in page.split(separator: "\n") {
            if line.hasPrefix("```") { isCode.toggle() }
            guard !isCode, line.hasPrefix("#") else { continue }
            let title = line.drop { $0 == "#" }.dropFirst().lowercased()
            let kept = title.filter { $0.isLetter || $0.isNumber || $0 == " " || $0 == "-" || $0 == "_" }
            anchors.insert(kept.replacingOccurrences(of: " ", with: "-"))
        }
        return anchors
    }

    /// - Parameter target: a path from the repository's root, with an optional `#anchor`.
    private static func exists(_ target: String) -> Bool {
        let parts = target.split(separator: "#", maxSplits: 1).map { String($0) }
        guard let path = parts.first else { return false }
        guard parts.count == 2 else { return FileManager.default.fileExists(atPath: "\(Repository.root.path)/\(path)") }
        guard let page = try? Repository.read(path) else { return false }
        return anchors(in: page).contains(parts[1])
    }

    @Test func linksOfTheManualLeadSomewhere() throws {
        let pages = try ["README.md"] + Self.paths(below: "docs").filter { $0.hasSuffix(".md") }
        try #require(pages.count > 30, "the test must see the manual")
        var broken: [String] = []
        for page in pages {
            let folder = page.split(separator: "/").dropLast().map { "\($0)/" }.joined()
            // An address with a scheme has a colon, and so does not match.
            for match in try Repository.read(page).matches(of: #/\]\(([^):\s]+)\)/#) {
                let link = String(match.output.1)
                if !Self.exists((link.hasPrefix("#") ? page : folder) + link) { broken.append("\(page): \(link)") }
            }
        }
        #expect(broken == [])
    }

    @Test func pagesThatOtherFilesNameExist() throws {
        let folders = ["Sources", "Tests", "cluster", "k8s"]
        let files = try folders.flatMap { try Self.paths(below: $0) } + ["Package.swift"]
        // A comment may name a decision by its number alone.
        let numbers = Set(try Repository.files(in: Self.decisions).map { "\(Self.decisions)/\($0.prefix(4))" })
        var named = 0
        var broken: [String] = []
        for file in files {
            // Skip binary files.
            guard let text = try? Repository.read(file), text.contains("docs/") else { continue }
            for line in text.split(separator: "\n") where line.contains("docs/") {
                // The first alternative consumes the addresses of other projects' manuals.
                for match in line.matches(of: /https?:\S+|(docs\/[A-Za-z0-9_#.\/\-]*[A-Za-z0-9])/) {
                    guard let found = match.output.1 else { continue }
                    let path = String(found)
                    named += 1
                    if !numbers.contains(path), !Self.exists(path) { broken.append("\(file): \(path)") }
                }
            }
        }
        #expect(named > 10, "the test must see the sources")
        #expect(broken == [])
    }

    @Test func theIndexesListEveryPage() throws {
        var unlisted: [String] = []
        for page in try Self.paths(below: "docs") where page.hasSuffix(".md") && !page.hasSuffix("/README.md") {
            let parts = page.split(separator: "/")
            let index = try Repository.read(parts.dropLast().joined(separator: "/") + "/README.md")
            if let name = parts.last, !index.contains("](\(name))") { unlisted.append(page) }
        }
        #expect(unlisted == [])
    }
}
