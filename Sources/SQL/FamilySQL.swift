/// Selects the series that a model scores.
package enum FamilySQL {
    /// A condition on `series.metric`: it is the name in `parameter`, or an instance of that family (`Metric.family`).
    package static func contains(_ parameter: String) -> String {
        """
        (series.metric = \(parameter) OR (series.metric LIKE '%]'
            AND substr(series.metric, 1, length(\(parameter)) + 1) = \(parameter) || '['))
        """
    }
}
