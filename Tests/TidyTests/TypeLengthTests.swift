import Testing

/// Tests the counter behind the limit on the size of types.
@Suite struct TypeLengthTests {
    private func sizes(_ texts: [String: String]) -> [String: Int] {
        TypeLengths.all(in: texts.map { SourceFile(path: $0.key, text: $0.value) })
    }

    @Test func extensionsCountWhateverTheirFileIsCalled() {
        let counted = sizes([
            "Sources/Core/A.swift": "package final class A<T>: P\nwhere T: Q {\n    // }\n}\n\nenum B {}\n",
            "Sources/Core/More/B+Parts.swift": "extension A: R where T == Int {\n    func f() { g(\"}\") }\n}\n",
        ])
        #expect(counted == ["A": 7, "B": 1])
    }

    @Test func aNestedTypeCountsUnderItsQualifiedName() {
        let text = """
            distributed actor A {
                struct Event {
                    enum Kind { case one }
                }
            }
            extension A.Event {
            }
            extension B { struct Event {} }
            """
        let expected = ["A": 2, "A.Event": 4, "A.Event.Kind": 1, "B": 1, "B.Event": 1]
        #expect(sizes(["Sources/Core/A.swift": text]) == expected)
    }

    @Test func modulesAreCountedApart() {
        #expect(sizes(["Sources/Core/A.swift": "struct A {\n}", "Sources/Node/A.swift": "enum A {\n\n}"]) == ["A": 3])
    }

    @Test(arguments: [
        "import struct Foundation.Date", "class func f() {}", "class var x: Int { 1 }", "for actor in all {}",
        "guard let actor else {}", "if let actor {}", "f(actor: 1) {}", "if x.protocol == y {}", "// struct B {",
        "func f(actor id: Int) {}", "func f(_ a: Int, protocol name: Int) {}", "let x = actor\nrun {}",
    ])
    func otherUsesOfTheKeywordsDeclareNothing(code: String) {
        #expect(sizes(["Sources/Core/A.swift": code + "\nprotocol A {\n}"]) == ["A": 2])
    }

    @Test(arguments: [
        ("Sources/Core/Ring/X.swift", "Core"), ("Tests/CoreTests/X.swift", "CoreTests"),
        ("Tests/Deep/LoadTests/X.swift", "LoadTests"), ("Tests/StoreKit/X.swift", "StoreKit"),
        ("Tests/Fuzz/starling-fuzz/Checks/X.swift", "starling-fuzz"),
    ])
    func theModuleFollowsFromThePath(path: String, target: String) {
        let file = SourceFile(path: path, text: "")
        #expect(file.target == target)
    }
}
