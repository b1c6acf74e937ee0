/// The words by which columns are recognised. Each list starts with the word that wins.
enum Headings {
    static let times = """
        timestamp time datetime lastchanged zeitstempel datumzeit date datum zeit zeitpunkt horodatage fecha data tijd \
        日時 时间 время дата epoch unixtime lastupdated createdat ts
        """.words
    static let clocks =
        "time uhrzeit zeit heure hora ora tijd aika klo tid klokkeslæt czas godzina čas saat 時刻 时间 время".words
    /// The tags that name a device in the line protocol come first, in its order.
    static let devices = TagRules.defaultDeviceTags.map(key).filter { !possibleDevices.contains($0) } + otherDevices
    private static let otherDevices = """
        gerät appareil dispositivo machine machineid asset assetid meterid stationid loggerid nodeid moteid serial \
        serialnumber mac
        """.words
    /// These name the device only if no column in `devices` does and their cells look like names.
    static let possibleDevices = """
        sensor sensorname id name logger meter station node tag tagname point pointname varname objectname series room \
        raum location site
        """.words
    static let metrics = "type metric field metricname measurement parameter variable quantity messgröße sensortype key"
        .words
    /// These name the metric if another column names the device.
    static let possibleMetrics = "sensor channel tag tagname point pointname varname objectname series".words
    static let values = "value wert messwert valeur valor valore waarde reading val varvalue objectvalue presentvalue"
        .words
    static let zones = "timezone tz zeitzone utcoffset".words
    static let units = "unit units uom unitofmeasurement einheit unité".words
    static let counters = "# line# no. nr nr. index idx row record recno id seq unnamed:_0".words
    /// Numbers about the reading in a column named `value`.
    static let annotations = "score quality status label flag confidence validity exceltime timems millitm".words
    /// Columns of InfluxDB's exports that are neither tags nor fields.
    static let influxExtras = "result table start stop".words
    /// The columns that all of Starling's exports of readings have, and those that an import does not need.
    static let ownExport = "timestamp value score result".words
    static let ownRemarks = "score result devicename place labels typename".words
    private static let starts =
        "start begin beginn beginning anfang from von ab van vanaf od début debut desde inicio início inizio fra från"
        .words
    private static let ends = "end ende ending eind einde stop to until till bis tot do fin hasta fim fine til slut"
        .words

    static func isStart(_ heading: String) -> Bool { parts(heading).contains(where: starts.contains) }
    static func isEnd(_ heading: String) -> Bool { parts(heading).contains(where: ends.contains) }
    static func isBound(_ heading: String) -> Bool { isStart(heading) || isEnd(heading) }

    /// Whether a heading names a time of day, also that of a start or an end.
    static func isClock(_ heading: String) -> Bool {
        clocks.contains(key(heading))
            || isBound(heading)
                && parts(heading).contains { clocks.contains($0) || $0 == "tijdstip" }
    }

    /// The words of a heading in lower case, also those that `DateFrom` and `Startdatum` join.
    static func parts(_ heading: String) -> [String] {
        let spaced = zip(" " + heading, heading).map { $0.isLowercase && $1.isUppercase ? " \($1)" : "\($1)" }.joined()
        return spaced.lowercased().split { !$0.isLetter }.flatMap { word -> [String] in
            let last = (clocks + times).first { $0.count > 3 && word.hasSuffix($0) } ?? ""
            return [String(word.dropLast(last.count)), last].filter { !$0.isEmpty }
        }
    }

    /// A heading without its unit, case, spaces and punctuation.
    static func key(_ heading: String) -> String {
        UnitText.split(heading).name.narrowed.lowercased().filter { $0.isLetter || $0.isNumber }
    }

    /// Whether a word of one name begins a word of the other, as in `temp_c` and `temperature`.
    static func resembles(_ heading: String, _ name: String) -> Bool {
        func stems(_ text: String) -> [Substring] { text.lowercased().split { !$0.isLetter }.filter { $0.count > 2 } }
        return stems(heading).contains { word in stems(name).contains { $0.hasPrefix(word) || word.hasPrefix($0) } }
    }

    /// How surely a heading names a time: 0 if it does not, 1 if one of its words does, and more if it is in `times`.
    static func timeRank(_ heading: String) -> Int {
        if let index = times.firstIndex(of: key(heading)) { return 1 + times.count - index }
        let words = heading.lowercased().split { !$0.isLetter }.map(String.init)
        return words.contains(where: times.contains) && !words.contains("zone") ? 1 : 0
    }

    /// Whether a column numbers rows or things, and so measures nothing.
    static func isCounter(_ heading: String) -> Bool {
        let name = heading.lowercased().words.joined(separator: "_")
        // In capitals, NO is nitric oxide.
        return counters.contains(name) || name.hasSuffix("_id") || heading == "No"
    }
}
