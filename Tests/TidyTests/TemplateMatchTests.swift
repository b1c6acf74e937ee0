import Foundation
import Testing

/// Runs the page's search for templates, which needs no browser, on texts that a node has sent.
@Suite struct TemplateMatchTests {
    private static let samples: KeyValuePairs = [
        "`low` must be below high": "„Untergrenze“ muss unter der Obergrenze liegen",
        "`address` is not valid; expected a valid URL": "„Adresse“ ist ungültig; nötig ist eine gültige URL",
        "`map` is not valid: link 1, device 2, metric 3: scale must not be 0":
            "„Registerliste“ ist ungültig: Verbindung 1, Gerät 2, Wert 3: „Faktor“ (scale) darf nicht 0 sein",
        "a: b, c.csv, line 3: 'x' in column 2 is text: skipped":
            "a: b, c.csv, Zeile 3: „x“ in Spalte 2 ist Text (übersprungen)",
        "line 2 has no metric no value: give the old metric first, and then the new one":
            "line 2 hat keine Messgröße no value; nennen Sie zuerst die alte Messgröße und dann die neue",
        "the broker refused it (new words)": "der Broker hat es abgelehnt (new words)",
        "`low` is new: line 2, or more": "`low` is new: line 2, or more",
    ]

    @Test(.needs("node"))
    func knownTextsAreWordedAndNamesAndOtherTextsStay() throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "starling-words-\(UUID())")
        try FileManager.default.copyItem(at: Repository.root.appending(path: "Sources/Dashboard/words"), to: folder)
        defer { try? FileManager.default.removeItem(at: folder) }
        try Data(#"{"type":"module"}"#.utf8).write(to: folder.appending(path: "package.json"))
        let script = """
            const { quotes } = await import("./de-quoted.js");
            for (const text of process.argv.slice(1)) console.log(quotes.word(text));
            """
        let result = try Tool.run("node", ["--input-type=module", "-e", script] + Self.samples.map(\.key), in: folder)
        #expect(result.output.split(separator: "\n").map(String.init) == Self.samples.map(\.value))
    }
}
