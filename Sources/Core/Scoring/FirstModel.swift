package import Detection
import Ports
package import Telemetry

extension DetectorTrainer {
    /// Trains the first model of a metric. The same readings give the same model on every node.
    package func trainFirst(of metric: Metric) -> Detector {
        train(name: metric.text, version: 1, seed: DeviceHash.hash(metric.text, seed: 1))
    }
}
