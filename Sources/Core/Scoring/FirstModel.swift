package import Detection
import Ports
package import Telemetry

extension DetectorTrainer {
    /// Trains the first model of a metric. The same readings give the same model on every node.
    package func trainFirst(of metric: Metric) -> Detector {
        train(name: metric.text, version: 1, seed: DeviceHash.hash(metric.text, seed: 1))
    }
}

extension ScoreCall {
    /// Whether a row begins here that needs an awaited model.
    func beginsAwaitedRow(at start: Int, _ models: ModelRegistry) -> Bool {
        func name(_ index: Int) -> Series { series[Int(seriesIndices[index])] }
        func isInRow(_ index: Int) -> Bool { mayShareRow(start, index) && name(index).device == name(start).device }
        guard start == 0 || !isInRow(start - 1) else { return false }
        return (start..<count).prefix(while: isInRow).contains {
            models.awaited.contains(models.modelName(of: name($0).metric))
        }
    }
}
