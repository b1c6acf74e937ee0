extension Double {
    /// The shortest decimal number that stands for `float`: 229.01, where a plain conversion gives 229.00999450683594.
    package init(shortestOf float: Float) { self = Double(float.description) ?? Double(float) }
}
