package import Telemetry

/// A service in the API and in files.
extension ServicePlan {
    package static let members = ["every_hours", "is", "low", "high"]

    package init<Written: WrittenObject>(_ written: Written) throws(Written.Fault) {
        let (states, low, high) = (try written.words("is"), try written.number("low"), try written.number("high"))
        let test = states == nil && low == nil && high == nil ? nil : try Circumstance.Test(written)
        guard let plan = ServicePlan(every: try written.number("every_hours") ?? 0, while: test) else {
            throw written.fault(in: "every_hours", "must be a number above 0, and at most \(Int(Self.hoursMax))")
        }
        self = plan
    }
}

extension JSONWriter {
    package mutating func write(_ service: ServicePlan?) {
        guard let service else { return null() }
        object { json in
            json.member("every_hours", service.hours)
            service.test?.writeMembers(to: &json)
        }
    }
}
