extension Language {
    /// The words of reports and of the pages that need no sign-in, as a language model has translated them.
    static let germanPages: [String: String] = [
        "Marked as seen.": "Als gesehen markiert.",
        "The alarm has become more urgent. Use the link in its newest message.":
            "Der Alarm ist dringender geworden. Nutzen Sie den Link in seiner neuesten Meldung.",
        "This alarm also concerns the devices of others. Leave it to somebody who has all.":
            "Dieser Alarm betrifft auch die Geräte anderer. Überlassen Sie ihn jemandem, der für alle zuständig ist.",
        "More has happened since this message. It is not yet marked as seen.":
            "Seit dieser Meldung ist mehr geschehen. Es ist noch nicht als gesehen markiert.",
        "The alarm has just changed. Try again.": "Der Alarm hat sich gerade geändert. Versuchen Sie es noch einmal.",
        "The store does not answer, so nothing was done. Try again later.":
            "Die Datenbank antwortet nicht, daher ist nichts geschehen. Versuchen Sie es später noch einmal.",
        "This link is incomplete, or its alarm or its receiver no longer exists. Look at the dashboard instead.":
            "Dieser Link ist unvollständig, oder sein Alarm oder Empfänger besteht nicht mehr. Sehen Sie in der Übersicht nach.",
        "{} devices": "{} Geräte",
        "It goes on": "Er dauert an",
        "It is over": "Er ist vorbei",
        "{}, with {} priority.": "{}. Priorität: {}.",
        "This key lacks the read scope. Sign in with a key that has it.":
            "Diesem Schlüssel fehlt das Recht „read“. Melden Sie sich mit einem Schlüssel an, der es hat.",
        "This key is not recognized. Check it. With a password, give your name too.":
            "Dieser Schlüssel ist unbekannt. Prüfen Sie ihn. Zu einem Passwort gehört auch Ihr Name.",
        "This name or password is not recognized. An administrator can send you a new link.":
            "Name oder Passwort stimmen nicht. Ein Administrator kann Ihnen einen neuen Link senden.",
        "The store does not answer, so nobody can sign in. Try again later.":
            "Die Datenbank antwortet nicht, daher kann sich niemand anmelden. Versuchen Sie es später noch einmal.",
        "There were too many tries. Try again in {} s.":
            "Es gab zu viele Versuche. Versuchen Sie es in {} s noch einmal.",
        "This flock requires an API key, or your name and password.":
            "Bitte geben Sie einen API-Schlüssel oder Ihren Namen und Ihr Passwort ein.",
        "Choose a password.": "Wählen Sie ein Passwort.",
        "The password {}.": "Dieses Passwort ist nicht möglich ({}).",
        "That did not work just now. Try again in a minute.":
            "Das hat gerade nicht geklappt. Versuchen Sie es in einer Minute noch einmal.",
        "Sign in": "Anmelden",
        "Invitation": "Einladung",
        "This link was used already, or has expired.": "Dieser Link wurde schon benutzt oder ist abgelaufen.",
        "{}, or ask an administrator for a new link.": "{} oder einen Administrator um einen neuen Link bitten.",
        "Welcome to Starling": "Willkommen bei Starling",
        "You are invited as {}.": "Sie sind als {} eingeladen.",
        "a viewer": "Betrachter",
        "an operator": "Bediener",
        "an administrator": "Administrator",
        "Name": "Name",
        "Password, at least {} characters": "Passwort, mindestens {} Zeichen",
        "This link works once. Later, sign in with this name and your password.":
            "Dieser Link gilt einmal. Später melden Sie sich mit diesem Namen und Ihrem Passwort an.",
        "not needed with a key": "mit einem Schlüssel nicht nötig",
        "Password or key": "Passwort oder Schlüssel",
        "An administrator invites you, or resets your password, on the Set-up page.":
            "Ein Administrator lädt Sie auf der Seite „Einrichtung“ ein oder setzt dort Ihr Passwort zurück.",
        "On the node's machine, {} does the same.": "Auf dem Rechner des Knotens geht das auch mit {}.",
        "Log of {}, {}": "Protokoll: {}, {}",
        "Made by Starling on {}. Times are local: {}.": "Erstellt von Starling am {}. Alle Zeiten sind Ortszeit: {}.",
        "{}, then {}": "{}, dann {}",
        "A reading counts until the next, but not through a gap. Places and limits are those of their time.":
            "Ein Messwert gilt bis zum nächsten, aber nicht über eine Lücke hinweg. Es gelten die damaligen Orte und Grenzwerte.",
        "This log is incomplete, because it is too long. Choose a smaller place.":
            "Dieses Protokoll ist unvollständig, weil es zu lang ist. Wählen Sie einen kleineren Ort.",
        "below {}": "unter {}",
        "above {}": "über {}",
        "Day": "Tag",
        "Readings": "Messwerte",
        "Minimum": "Minimum",
        "Mean": "Mittel",
        "Maximum": "Maximum",
        "Series": "Messreihe",
        "Unit": "Einheit",
        "Minutes beyond a limit": "Minuten außerhalb eines Grenzwerts",
        "Minutes in gaps": "Minuten in Lücken",
        "None.": "Keine.",
        "Limit {}": "Grenzwert {}",
        "Minutes beyond limit {}": "Minuten außerhalb von Grenzwert {}",
        "Device": "Gerät",
        "Metric": "Messgröße",
        "Place": "Ort",
        "Gaps": "Lücken",
        "From": "Von",
        "To": "Bis",
        "Taken back by {}": "Zurückgenommen von {}",
        "Under repair: {}": "In Reparatur: {}",
        "goes on": "dauert an",
        "nobody": "niemand",
        "Alarms": "Alarme",
        "Seen by": "Gesehen von",
        "The repeated values of the device were struck out": "Die wiederholten Werte des Geräts wurden gestrichen",
        "Sparkplug messages may have been lost or late, so these values may have been outdated":
            "Sparkplug-Nachrichten gingen vielleicht verloren oder kamen zu spät, daher waren diese Werte womöglich veraltet",
        "The clock of the edge node seems to have changed, so readings in this span may have wrong times":
            "Die Uhr des Edge-Nodes wurde wohl verstellt, daher haben Messwerte in dieser Spanne womöglich falsche Zeiten",
        "Presumed values: the edge node confirmed some repetitions in this span late or never":
            "Vermutete Werte: Der Edge-Node hat manche Wiederholungen in dieser Spanne spät oder nie bestätigt",
        "A Sparkplug birth may have been missed, so these values may be outdated or of another metric":
            "Eine Sparkplug-Birth-Nachricht wurde vielleicht verpasst, daher sind diese Werte womöglich veraltet oder gehören zu einer anderen Messgröße",
        "The readings in this span were struck out": "Die Messwerte in dieser Spanne wurden gestrichen",
        "One reading was struck out: {}": "Ein Messwert wurde gestrichen: {}",
        "{} readings were struck out: {} to {}": "{} Messwerte wurden gestrichen: {} bis {}",
        "Readings were deleted": "Messwerte wurden gelöscht",
        "The sensor {} was replaced by {}": "Der Sensor {} wurde durch {} ersetzt",
        "The sensor {} was fitted elsewhere":
            "Der Sensor {} wurde anderswo eingebaut",
        "A limit was set or removed": "Ein Grenzwert wurde gesetzt oder entfernt",
        " for {}": " für {}",
        "Silent devices without a place were deleted, with their readings and alarms":
            "Verstummte Geräte ohne Ort wurden mit ihren Messwerten und Alarmen gelöscht",
        "It had long been silent": "Es war seit langem verstummt",
        "Corrections": "Korrekturen",
        "Time": "Zeit",
        "What": "Was",
        "Who and why": "Wer und warum",
        "Planned work: {}": "Geplante Arbeiten: {}",
        "Notes and planned work": "Notizen und geplante Arbeiten",
        "About": "Betrifft",
        "Note": "Notiz",
        "Readings of this age are no longer kept": "Messwerte dieses Alters werden nicht mehr aufbewahrt",
        "The device {} was deleted, with its readings and alarms":
            "Das Gerät {} wurde samt Messwerten und Alarmen gelöscht",
        "Readings were imported": "Messwerte wurden importiert",
        "First settings, such as places and units, which also cover earlier readings: {}":
            "Erste Einstellungen wie Orte und Einheiten, die auch für frühere Messwerte gelten: {}",
        "Valid range": "Gültiger Bereich",
        "A value holds for": "Ein Wert gilt für",
        "Measures": "Misst",
        "until it changes": "bis er sich ändert",
        "a meter's total": "einen Zählerstand",
        "the use in each interval": "den Verbrauch je Intervall",
        "use per hour": "den Verbrauch je Stunde",
        "estimated": "geschätzt",
        "Use": "Verbrauch",
        "Excursions": "Grenzwertverletzungen",
        "Further excursions": "Weitere Grenzwertverletzungen",
        "Limit": "Grenzwert",
        "Worst value": "Äußerster Wert",
        "Checked by": "Geprüft von",
        "Date": "Datum",
        "Signature": "Unterschrift",
        "no alarm": "kein Alarm",
        "Course": "Verlauf",
        "Series with a limit: {}. Times beyond a limit for longer than its delay: {}.":
            "Messreihen mit Grenzwert: {}. Verletzungen, die länger als die Verzögerung dauerten: {}.",
        "Count": "Anzahl",
        "In all": "Insgesamt",
        "The longest": "Die längsten",
        "Other alarms": "Weitere Alarme",
        "These are {} of {}. The CSV file has all.": "Dies sind {} von {}. Die CSV-Datei enthält alle.",
        "Minimum and maximum; for a meter its use, and for a contact the minutes beyond its limit. Bold: an excursion. * A gap. ≈ Estimated. The CSV file has all figures of all series.":
            "Minimum und Maximum; bei Zählern der Verbrauch, bei Kontakten die Minuten außerhalb des Grenzwerts. Fett: Grenzwertverletzung. * Lücke. ≈ Geschätzt. Die CSV-Datei enthält alle Zahlen aller Messreihen.",
        "The days": "Die Tage",
        "Addendum: {}": "Nachtrag: {}",
        "Log": "Protokoll",
        "Signed by {} on {}. Addenda at the end: {}.": "Unterzeichnet von {} am {}. Nachträge am Ende: {}.",
        "Digest (SHA-256): {}": "Prüfsumme (SHA-256): {}",
    ]
}
