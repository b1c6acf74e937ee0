import Ports
import SQL

/// `SQLDialect.among` for a statement that binds its parameters by number.
struct SQLiteSelection {
    let condition: String
    private let arguments: [String]
    private let first: Int32

    /// - Parameter first: the first number that the statement does not use itself.
    init(_ selection: SeriesSelection?, from first: Int32) {
        var arguments: [String] = []
        condition = SQLDialect.sqlite.among(selection) { text in
            arguments.append(text)
            return "?\(Int(first) + arguments.count - 1)"
        }
        self.arguments = arguments
        self.first = first
    }

    func bind(to statement: PreparedStatement) throws(StoreError) {
        for (number, text) in zip(first..., arguments) { try statement.bind(text, number) }
    }
}
