package import Telemetry

extension Document {
    /// It fits A4 and Letter, repeats the headings on each sheet, and keeps a table on one sheet where it can.
    package static let style = """
        @page { margin: 14mm 12mm; @bottom-right { content: counter(page) " / " counter(pages); font: 8pt sans-serif; } }
        body { max-width: 60rem; margin: 1.5rem auto; padding: 0 1rem; color: #000; background: #fff; font: 1rem/1.35 system-ui, sans-serif; }
        h1 { font-size: 1.6em; margin: 0 0 .3em; } h2 { font-size: 1.15em; margin: 1.4em 0 .2em; } p { margin: .2em 0; }
        h1, h2, p, .text { overflow-wrap: anywhere; } h2, h2 + p { break-after: avoid; } section.short, tr { break-inside: avoid; }
        section { overflow-x: auto; } table { width: 100%; margin-top: .3em; border-collapse: collapse; font-variant-numeric: tabular-nums; }
        th, td { padding: .05em .5em; border-bottom: 1px solid #ccc; text-align: right; vertical-align: top; }
        th { border-color: #000; vertical-align: bottom; } .text { min-width: 6.5em; text-align: left; white-space: pre-wrap; }
        .blank { height: 3em; border-color: #000; } .marked { font-weight: bold; outline: 1px solid #b00; outline-offset: -1px; }
        svg { display: block; width: 12em; height: 3.6em; margin: .2em 0; } .grid { width: auto; margin-top: .8em; font-size: .72em; line-height: 1.1; }
        .grid .text { width: 7.6em; min-width: 0; padding: 0 .25em; text-align: center; } .grid td.text { white-space: pre; } .grid .text:first-child { width: 3em; }
        @media print { body { max-width: none; margin: 0; padding: 0; font-size: 8pt; line-height: 1.2; } section { overflow: visible; } }
        """

    /// The most rows of a table that is kept on one sheet.
    private static let shortRowsMax = 4

    /// A page that loads nothing and runs nothing.
    /// - Parameter kept: The `sections` of another document, which go between the remarks and the tables.
    package func html(decimalComma: Bool, around kept: String = "") -> String {
        """
        <!doctype html>
        <html lang="\(language.rawValue)"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
        <title>\(title.escapedForHTML)</title><link rel="icon" href="data:,"><style>\(Self.style)</style></head>
        <body><main><h1>\(title.escapedForHTML)</h1>\(sections(decimalComma: decimalComma, around: kept))</main></body></html>

        """
    }

    /// All of the page below its title.
    package func sections(decimalComma: Bool, around kept: String = "") -> String {
        var page = remarks.map { "<p>\($0.escapedForHTML)</p>" }.joined() + "\n" + kept
        for table in tables {
            let isWhole = table.isGrid || table.rows.count <= Self.shortRowsMax
            page += isWhole ? #"<section class="short">"# : "<section>"
            if !table.title.isEmpty { page += "<h2>\(table.title.escapedForHTML)</h2>" }
            if !table.remark.isEmpty { page += "<p>\(table.remark.escapedForHTML)</p>" }
            if let first = table.rows.first {
                let headings = zip(table.headings, first).map {
                    "<th\($1.isText ? #" class="text""# : "")>\($0.escapedForHTML)</th>"
                }
                page +=
                    "<table\(table.isGrid ? #" class="grid""# : "")><thead><tr>\(headings.joined())</tr></thead><tbody>\n"
                for row in table.rows {
                    page += "<tr>\(row.map { $0.html(decimalComma: decimalComma) }.joined())</tr>\n"
                }
                page += "</tbody></table>"
            }
            page += "</section>\n"
        }
        return page
    }

    /// The first table begins in the first row. Each further one follows an empty row and its title.
    /// - Parameter kept: The file of another document, which this one continues.
    package func csv(decimalComma: Bool, after kept: [UInt8] = []) -> [UInt8] {
        var csv = CSVWriter(byteOrderMark: kept.isEmpty, decimalComma: decimalComma)
        for (index, table) in tables.enumerated() {
            if index > 0 || !kept.isEmpty { for row in [[], [table.title]] { csv.row(row) } }
            csv.row(table.headings)
            for row in table.rows {
                for cell in row {
                    switch cell {
                    case .text(let text), .marked(let text): csv.text(text)
                    case .chart, .blank: csv.text("")
                    case .number(let number): csv.number(number)
                    }
                }
                csv.endRow()
            }
        }
        for remark in [""] + remarks { csv.row([remark]) }
        return kept + csv.bytes
    }
}

extension Document.Cell {
    fileprivate var isText: Bool { if case .number = self { false } else { true } }

    fileprivate func html(decimalComma: Bool) -> String {
        switch self {
        case .text(let text): #"<td class="text"><bdi>\#(text.escapedForHTML)</bdi></td>"#
        case .marked(let text): #"<td class="text marked"><bdi>\#(text.escapedForHTML)</bdi></td>"#
        case .number(let number): "<td>\(number.map((decimalComma ? Language.german : .english).number) ?? "")</td>"
        case .chart(let columns, let bound): "<td>\(Self.picture(of: columns, bound: bound))</td>"
        case .blank: #"<td class="blank"></td>"#
        }
    }

    private static func picture(of columns: [ClosedRange<Double>?], bound: Double?) -> String {
        let values = (columns.flatMap { [$0?.lowerBound, $0?.upperBound] } + [bound]).compactMap(\.self)
        guard let low = values.min(), let high = values.max() else { return "" }
        func height(_ value: Double) -> Int { Int(exactly: (100 * (high - value) / (high - low)).rounded()) ?? 50 }
        let course = columns.enumerated().map { place, column in
            guard let column else { return "" }
            let move = place > 0 && columns[place - 1] != nil ? "L" : "M"
            return "\(move)\(place) \(height(column.lowerBound))V\(height(column.upperBound))"
        }
        let line = bound.map { "M0 \(height($0))H\(columns.count)" } ?? ""
        return """
            <svg viewBox="0 -4 \(columns.count) 108" preserveAspectRatio="none" fill="none" aria-hidden="true">\
            <path d="\(line)" stroke="#b00" stroke-dasharray="3 2" vector-effect="non-scaling-stroke"/>\
            <path d="\(course.joined())" stroke="#000" vector-effect="non-scaling-stroke"/></svg>
            """
    }
}
