import Telemetry
import Testing

@Suite struct LanguageTests {
    @Test func theFirstKnownLanguageIsChosen() {
        #expect(
            ["fr, DE-ch;q=0.8, en", "en-US,de", "dee", ""].map(Language.init(preferredIn:)) == [
                .german, .english, .english, .english,
            ])
    }

    @Test func aValueIsNoTemplate() {
        #expect(Language.german("Digest (SHA-256): \("{0} {}")") == "Prüfsumme (SHA-256): {0} {}")
    }

    @Test func theSentencesOfASystemAlarmAreTranslatedAndAQuoteStays() {
        let text =
            "The disk of /a is all but full. It holds 1 GB for the store, 2 GB for other files. The cause: no route"
        #expect(
            Language.german(sentences: text)
                == "Der Datenträger von /a ist fast voll. Er enthält 1 GB für die Datenbank, 2 GB für andere Dateien. Die Ursache: no route"
        )
        #expect(Language.english(sentences: text) == text)
    }
}
