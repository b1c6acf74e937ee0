import Detection
import Ports
import Telemetry

/// The values of an operand that give no derived reading: states, and a sensor's errors.
struct OperandErrors {
    private let valid: ValidRange?
    private let codes: Set<Double>

    /// - Parameters:
    ///   - values: Its readings that are at hand.
    ///   - state: What its owner knows, if that is at hand too.
    init(of series: Series, among values: [Double], _ state: SeriesState?, _ names: NameCatalogue) {
        valid = names.roles.validRange(of: series)
        let all = values + (state?.time == nil ? [] : [state?.value, state?.detector.measurement].compactMap(\.self))
        codes = Set(all.lazy.filter(ErrorCode.all.contains)).filter { code in
            if all.contains(where: { $0 != code && !ErrorCode.isLeap(to: code, from: $0) }) { return false }
            guard let detector = state?.detector, detector.knowsErrors else {
                return !ErrorCode.doubtful.contains(code)
            }
            return detector.measurement != code && detector.errorCodes.contains(code)
        }
    }

    func contains(_ value: Double) -> Bool {
        StateWord.isCode(value) || valid?.contains(value) == false || codes.contains(value)
    }
}
