/// Tables under a title, to be written as a page or as CSV.
package struct Document: Hashable, Sendable {
    package enum Cell: Hashable, Sendable {
        case text(String)
        /// Nil leaves the cell empty.
        case number(Double?)
        /// A text that stands out.
        case marked(String)
        /// The lowest and highest value of each column, and a line. Only a page shows it.
        case chart([ClosedRange<Double>?], bound: Double?)
        /// Room to write by hand.
        case blank
    }

    package struct Table: Hashable, Sendable {
        package let title: String
        package let headings: [String]
        package let rows: [[Cell]]
        /// A sentence below the title.
        package var remark: String
        /// Whether it has many narrow columns of equal width.
        package var isGrid = false

        package init(_ title: String, _ headings: [String], _ rows: [[Cell]], remark: String = "") {
            (self.title, self.headings, self.rows, self.remark) = (title, headings, rows, remark)
        }
    }

    package let title: String
    package let language: Language
    package var remarks: [String] = []
    package var tables: [Table] = []

    package init(_ title: String, in language: Language) { (self.title, self.language) = (title, language) }
}

extension String {
    package var escapedForHTML: String {
        guard utf8.contains(where: { "&<>\"".utf8.contains($0) }) else { return self }
        return unicodeScalars.map { ["&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;"][$0] ?? String($0) }
            .joined()
    }
}
