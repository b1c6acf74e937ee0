import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /system`: each node's disks, last backup and troubles. It needs no store.
extension Handlers {
    func getSystem(_ call: Call) async throws -> Answer {
        let health = await node.care.health()
        var json = JSONWriter()
        json.object { json in
            json.key("nodes")
            json.array(health.reports.sorted { $0.node.utf8.lexicographicallyPrecedes($1.node.utf8) }) { $0.write($1) }
            json.member("missing", health.missing.sorted())
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}

extension JSONWriter {
    fileprivate mutating func write(_ report: NodeReport) {
        object { json in
            json.member("name", report.node)
            json.key("disks")
            json.array(report.disks) { json, disk in
                json.object { json in
                    json.member("folder", disk.folder)
                    json.key("size_bytes")
                    json.value(disk.size)
                    json.key("free_bytes")
                    json.value(disk.free)
                    json.key("full_in_seconds")
                    json.value(disk.fullIn.map { $0 / 1_000_000 })
                }
            }
            json.key("makes_backups")
            json.value(report.makesBackups)
            json.key("last_backup")
            json.value(report.lastBackup)
            json.key("troubles")
            json.array(report.troubles.filter(\.isConfirmed)) { json, trouble in
                let alert = Alert(trouble, noticedBy: report.node, at: report.time)
                json.object { json in
                    json.member("what", alert.whatName)
                    json.member("type", trouble.key.text)
                    json.member("priority", trouble.priority.name)
                    json.member("since", alert.episode.start.description)
                    json.member("text", trouble.words)
                    json.writeTranslations(of: trouble.finding)
                }
            }
        }
    }
}
