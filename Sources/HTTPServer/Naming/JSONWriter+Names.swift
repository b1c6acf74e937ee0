package import Ports
package import Telemetry

/// Names in answers. A member is absent unless it is set.
extension JSONWriter {
    /// A row of `GET /names`.
    package mutating func write(namesOf device: DeviceID, in catalogue: NameCatalogue) {
        object { json in
            json.member("device_id", device.text)
            json.writeMembers(of: catalogue[device])
            json.writeCalibration(in: catalogue[device])
            json.member("replaces", catalogue.fittings.lineage(of: device).first?.old.text)
            json.member("replaced_by", catalogue.fittings.exit(of: device)?.new.text)
            json.writeMetrics(of: device, in: catalogue)
        }
    }

    package mutating func writeMembers(
        of names: DeviceNames, nameKey: StaticString = "name", kindKey: StaticString = "kind"
    ) {
        member(nameKey, names.name)
        member("place", names.place)
        member(kindKey, names.kind)
        write(labelsOf: names)
    }

    package mutating func writeCalibration(in names: DeviceNames) {
        member("calibrated", names.text(.calibrated))
        member("calibration_due", names.text(.calibrationDue))
    }

    package mutating func writeMetrics(of device: DeviceID, in catalogue: NameCatalogue) {
        key("metrics")
        array(catalogue[device].metrics.keys.sorted()) { json, metric in
            json.object { $0.writeSettings(of: Series(device: device, metric: metric), in: catalogue) }
        }
    }

    /// A role is absent if it is `watched` without anybody's choice.
    package mutating func writeSettings(of series: Series, in catalogue: NameCatalogue) {
        member("type", series.metric.text)
        writeMembers(of: series.metric, in: catalogue[series.device])
        let role = catalogue.roles.role(of: series)
        if role != .watched || catalogue.roles.chosenRole(of: series) != nil { member("role", role.rawValue) }
        if let valid = catalogue.roles.validRange(of: series) {
            key("valid")
            object { json in
                if valid.low.isFinite { json.member("low", valid.low) }
                if valid.high.isFinite { json.member("high", valid.high) }
            }
        }
        member("holds_for", catalogue[series.device].text(.holdsFor(series.metric)))
        member("measures", catalogue[series.device].text(.measures(series.metric)))
        if let service = catalogue[series.device].text(.service(series.metric)).flatMap({ ServicePlan($0) }) {
            key("service")
            write(service)
            member("serviced", catalogue[series.device].text(.serviced(series.metric)))
        }
        if let formula = catalogue.formulas[series.device]?[series.metric] {
            key("formula")
            write(formula)
        }
        let states = catalogue.states(of: series)
        guard !states.isEmpty else { return }
        key("states")
        array(states.sorted { $0.key < $1.key }) { json, state in
            json.object {
                $0.member("value", state.key)
                $0.member("state", state.value)
            }
        }
    }

    mutating func writeMembers(of metric: Metric, in names: DeviceNames, nameKey: StaticString = "name") {
        guard let named = names.metrics[metric] else { return }
        member(nameKey, named.name)
        member("unit", named.unit)
    }

    /// The names of both device and metric, for an object about one series.
    package mutating func writeSeriesNames(_ names: DeviceNames, _ metric: Metric) {
        writeMembers(of: names, nameKey: "device_name", kindKey: "device_kind")
        writeMembers(of: metric, in: names, nameKey: "type_name")
    }
}
