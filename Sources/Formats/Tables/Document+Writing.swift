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
        @media print { body { max-width: none; margin: 0; padding: 0; font-size: 8pt; line-height: 1.2; } section { overflow: visible; } }
        """

    /// The most rows of a table that is kept on one sheet.
    private static let shortRowsMax = 33

    /// A page that loads nothing and runs nothing.
    package func html(decimalComma: Bool) -> String {
        var page = """
            <!doctype html>
            <html lang="\(language.rawValue)"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(title.escapedForHTML)</title><link rel="icon" href="data:,"><style>\(Self.style)</style></head>
            <body><main><h1>\(title.escapedForHTML)</h1>\(remarks.map { "<p>\($0.escapedForHTML)</p>" }.joined())

            """
        for table in tables {
            page +=
                "<section\(table.rows.count <= Self.shortRowsMax ? #" class="short""# : "")><h2>\(table.title.escapedForHTML)</h2>"
            if !table.remark.isEmpty { page += "<p>\(table.remark.escapedForHTML)</p>" }
            if let first = table.rows.first {
                let headings = zip(table.headings, first).map {
                    "<th\($1.isText ? #" class="text""# : "")>\($0.escapedForHTML)</th>"
                }
                page += "<table><thead><tr>\(headings.joined())</tr></thead><tbody>\n"
                for row in table.rows {
                    page += "<tr>\(row.map { $0.html(decimalComma: decimalComma) }.joined())</tr>\n"
                }
                page += "</tbody></table>"
            }
            page += "</section>\n"
        }
        return page + "</main></body></html>\n"
    }

    /// The first table begins in the first row. Each further one follows an empty row and its title.
    package func csv(decimalComma: Bool) -> [UInt8] {
        var csv = CSVWriter(byteOrderMark: true, decimalComma: decimalComma)
        for (index, table) in tables.enumerated() {
            if index > 0 { for row in [[], [table.title]] { csv.row(row) } }
            csv.row(table.headings)
            for row in table.rows {
                for cell in row {
                    switch cell {
                    case .text(let text): csv.text(text)
                    case .number(let number): csv.number(number)
                    }
                }
                csv.endRow()
            }
        }
        for remark in [""] + remarks { csv.row([remark]) }
        return csv.bytes
    }
}

extension Document.Cell {
    fileprivate var isText: Bool { if case .text = self { true } else { false } }

    fileprivate func html(decimalComma: Bool) -> String {
        switch self {
        case .text(let text): #"<td class="text"><bdi>\#(text.escapedForHTML)</bdi></td>"#
        case .number(let number): "<td>\(number.map((decimalComma ? Language.german : .english).number) ?? "")</td>"
        }
    }
}
