import Telemetry

/// Tells columns of states from those of names and remarks.
enum StateColumns {
    private static let headings = "state status mode zustand modus betriebsart betriebszustand état toestand".words
    private static let words = Set(
        """
        running run stopped stop idle standby auto manual heat heating cool cooling defrost charging discharging fault \
        offen geöffnet geschlossen auf zu an ein aus betrieb störung heizen kühlen abtauen ouvert fermé aan uit dicht
        """.words)

    /// Whether the column holds a few short words, and no measurements.
    static func fills(_ column: TableSample.Column) -> Bool {
        guard column.kinds.contains(.text) else { return false }
        let words = column.cells.map(\.tidied).filter(StateWord.looksLikeState)
        return 10 * words.count > 9 * column.cells.count && Set(words).count <= StateWord.countMax
    }

    /// Whether its heading or its words also show that they are states.
    static func isEvident(_ column: TableSample.Column) -> Bool {
        guard fills(column) else { return false }
        let own = Set(column.cells.map(StateWord.key))
        return 2 * own.count { StateWord.isOfPair($0) || words.contains($0) } >= own.count
            || headings.contains(column.key)
            || own.count > 1 && Headings.parts(column.heading).contains(where: headings.contains)
    }
}
