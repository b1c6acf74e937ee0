/// One value as a sender gave it, with what the sender says about its series.
package struct Sample: Hashable, Sendable {
    package struct Labels: Hashable, Sendable {
        package var device: String?
        package var place: String?
        package var metric: String?
        package var unit: String?
        /// Whether the unit comes from the sender's manual instead of a message. It then never causes a conversion.
        package var isUnitImplied = false
        package var role: SeriesRole?
        /// The announced time after which the value is stale, in microseconds.
        package var expiry: Int64?

        package init(
            device: String? = nil, place: String? = nil, metric: String? = nil, unit: String? = nil,
            role: SeriesRole? = nil, expiry: Int64? = nil
        ) {
            self.device = device
            self.place = place
            self.metric = metric
            self.unit = unit
            self.role = role
            self.expiry = expiry
        }
    }

    /// A sensor that its device names by position, although a serial number or its entry in a list tells it apart.
    package struct Probe: Hashable, Sendable {
        package enum Kind: Hashable, Sendable {
            case labelled
            /// The device has no other such sensor, so one that replaces it continues its series.
            case alone
            /// Only its keys tell it apart, and its rank among the entries that have them.
            case nameless
        }

        /// Like the probe's `metric`, but with only a lasting part of what its entry says.
        package struct Mark: Hashable, Sendable {
            package let metric: Metric
            /// Whether another entry of the list has it too.
            package let isShared: Bool
            /// What would tell two sensors with this mark apart, such as the label beside a port.
            package let detail: String?

            package init(_ metric: Metric, isShared: Bool, detail: String?) {
                (self.metric, self.isShared, self.detail) = (metric, isShared, detail)
            }
        }

        package enum Order: Hashable, Sendable {
            /// Each entry has a name, so positions do not count.
            case names
            /// A hash of who stands where, and the number of other entries in front of them.
            case positions(UInt64, shift: Int)
        }

        /// The entries of one list that have the same key.
        package struct Column: Hashable, Sendable {
            package let order: Order
            /// The key's metric at position 0.
            package let first: Metric
            /// The last entry's metric. Only the first entry has it, so that each list counts once.
            package let last: Metric?

            package init(_ order: Order, first: Metric, last: Metric?) {
                (self.order, self.first, self.last) = (order, first, last)
            }
        }

        /// The metric's name with what tells the sensor apart in place of the position.
        package let metric: Metric
        package let kind: Kind
        /// The surest comes first.
        package var marks: [Mark] = []
        /// Whether the marks are ids, so that a change of the rest needs no warning.
        package var isFirm = false
        /// For each label in the list, the number of ports at which it stands.
        package var portCounts: [String: Int] = [:]
        /// The sensor's metrics in a list without other kinds of entries: by its name, and by its position.
        package var named: Metric?
        package var unshifted: Metric?
        package var column: Column?

        package init(metric: Metric, kind: Kind) {
            self.metric = metric
            self.kind = kind
        }
    }

    package var series: Series
    package var value: Double
    /// The state for which `value` stands.
    package var word: String?
    /// Whether the sender has called `word` a state, so that it belongs into `series` even if that has numbers.
    package var isDeclaredState = false
    /// Whether a person has listed `word` for the series, as in a register map. The series then always has room for it.
    package var isListedState = false
    /// Nil stands for the time of receipt.
    package var time: Instant?
    package var labels = Labels()
    /// The name that release 0.2 gave this value. A series of that name goes on if it exists.
    package var former: Series?
    package var probe: Probe?
    /// The rule that drops the value, unless its series exists or a person has given it a role.
    package var droppedBy: String?

    package init(series: Series, value: Double, time: Instant? = nil, labels: Labels = Labels()) {
        self.series = series
        self.value = value
        self.time = time
        self.labels = labels
    }

    package init(series: Series, word: String, time: Instant? = nil) {
        self.init(series: series, value: StateWord.number(of: word), time: time)
        self.word = word
    }
}

/// Where a sample goes, and as which number.
package struct Placement: Hashable, Sendable {
    package var series: Series
    package var value: Double
    /// What was applied to the sample's value, and applies to other values in the same unit.
    package var conversion: UnitConversion?
    /// Why the sample is not stored, or a warning about it.
    package var note: Rejection?
    /// The series of the words that this one has had among its numbers. A number ends the state that it shows.
    package var words: Series?

    package init(series: Series, value: Double) {
        self.series = series
        self.value = value
    }

    package var isStored: Bool { (note?.outcome ?? .warning) == .warning }
}
