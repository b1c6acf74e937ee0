import Foundation

/// Where the tests find files that they do not make themselves.
enum Inputs {
    static let repository = URL(filePath: #filePath)
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
    /// The folder of the recorded data sets, which may not exist.
    static let data = variable("STARLING_DATA") ?? repository.deletingLastPathComponent().path + "/shared/data"
    /// The folder with the data of the released versions and the scripts that compare it.
    static let released = variable("STARLING_RELEASED")
    /// The program of the previous release.
    static let formerProgram = variable("STARLING_FORMER_BINARY")
    /// A Python with the modules that `cluster/tools/peers` imports.
    static let python = variable("STARLING_PYTHON")

    private static func variable(_ name: String) -> String? {
        ProcessInfo.processInfo.environment[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}
