import Formats
import HTTPClient
import Ports
import Testing

@testable import starling

@Suite struct ConfigurationTests {
    private static let answers = #"""
        {"limits":[{"id":"cold","type":"t","devices":"*","place":null,"low":null,"high":8,"hysteresis":null,"for":"90m",
                    "priority":"high","covers":1}],
         "devices":[{"device_id":"t3","name":"Kühlraum","labels":{"line":"2","vendor":"Acme"},
                     "metrics":[{"type":"rssi","unit":"dBm","role":"stored"},{"type":"t","valid":{"low":-30}}]},
                    {"device_id":"door","metrics":[{"type":"state","states":[{"value":0,"state":"shut"}]}]}],
         "roles":[{"devices":"*","type":"rssi","role":"stored"}],
         "receivers":[{"name":"phone","source":"store","rules":"night: only high","address":"https://secret"},
                      {"name":"mail","source":"settings","rules":""},{"name":"old","rules":["only high"]}]}
        """#

    private func node() throws -> Configuration {
        try Configuration(answers: try #require(JSONTree(parsing: Array(Self.answers.utf8)[...])))
    }

    private func plan(_ file: String, removesOthers: Bool = false) throws -> ConfigPlan {
        try ConfigPlan(from: try node(), to: try Configuration(file: Array(file.utf8)), removesOthers: removesOthers)
    }

    private func requests(_ file: String, removesOthers: Bool = false) throws -> [String] {
        try plan(file, removesOthers: removesOthers).changes.map {
            "\($0.method) \($0.path) \(String(decoding: $0.body ?? [], as: UTF8.self))"
        }
    }

    @Test(arguments: [("only device a", 0), ("only type a", 1)])
    func anExportedRuleNamesTheHeirs(rule: String, changesCount: Int) throws {
        let phone: JSONTree = [
            "name": .text("phone"), "source": .text("store"), "own_rules": .array([.text(rule)]),
            "portable_rules": .array([.text(rule + "|b")]),
        ]
        let flock = try Configuration(answers: ["receivers": .array([phone])])
        let file = try Configuration(file: flock.text)
        #expect(file.receivers.map(\.rules) == [rule + "|b"])
        #expect(try ConfigPlan(from: flock, to: file).changes.count == changesCount)
    }

    @Test func anExportHoldsOnlyWhatPeopleCanApply() throws {
        let text = String(decoding: try node().text, as: UTF8.self)
        #expect(text.contains(#"{"name": "phone", "rules": "night: only high"}"#))
        #expect(text.contains(#"{"type": "rssi", "unit": "dBm"}"#), "the rule gives the role")
        for word in ["secret", "mail", #""old""#, "door", "covers", "null"] { #expect(!text.contains(word), "\(word)") }
        let again = try plan(text, removesOthers: true)
        #expect(again.changes.isEmpty && again.others.isEmpty)
    }

    @Test func aFileMayBeSavedAsWindowsDoes() throws {
        let text = String(decoding: try node().text, as: UTF8.self).replacing("\n", with: "\r\n")
        let units = Array(("\u{FEFF}" + text).utf16)
        let forms: [[UInt8]] = [
            Array(("\u{FEFF}" + text).utf8), units.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] },
            units.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] },
        ]
        for bytes in forms { #expect(try Configuration(file: bytes).text == node().text) }
        let latin = Array(#"{"devices":[{"device_id":"K"#.utf8) + [0xFC] + Array(#""}]}"#.utf8)
        #expect(throws: ConfigFault(place: "line 1", reason: "this is not UTF-8; save it as UTF-8")) {
            try Configuration(file: latin)
        }
    }

    @Test func noCutOfAFileIsAccepted() throws {
        let bytes = try node().text
        for count in bytes.indices {
            #expect(throws: ConfigFault.self) { try Configuration(file: Array(bytes.prefix(count))) }
        }
    }

    @Test func onlyDifferencesAreSent() throws {
        let file = #"""
            {"limits":[{"id":"cold","type":"t","high":8.0,"for":"1h30m","priority":"high"}],
             "devices":[{"device_id":"t3","name":" Kühlraum ","place":"Hall","labels":{"line":"2"},
                         "metrics":[{"type":"rssi","role":"stored"},{"type":"t","valid":null}]}],
             "receivers":[{"name":"phone","rules":"night: only high "}]}
            """#
        #expect(
            try requests(file) == [
                #"patch /devices/-?device_id=t3 {"place":"Hall","labels":{"vendor":""}}"#,
                #"patch /devices/-/metrics/-?device_id=t3&type=t {"valid":null}"#,
            ])
        #expect(try plan(file).others == ["role of rssi on *"])
    }

    @Test func theLinesSayWhatTheNodeHasDone() throws {
        let file = #"""
            {"limits":[{"id":"cold","type":"old","high":48.2,"for":"90m","priority":"high"}],
             "devices":[{"device_id":"t3","name":"Spare","place":"Hall","metrics":[{"type":"t","unit":"K"}]}]}
            """#
        let text = #"""
            {"unchanged":[{"kind":"name","subject":"t3","field":"name"},
                          {"kind":"name","subject":"t3","type":"t","field":"unit"}],
             "followed":[{"kind":"receiver","subject":"phone"}],
             "restated":[{"id":"cold","type":"t","high":9,"for":"90m","priority":"high"}]}
            """#
        let answer = try #require(JSONTree(parsing: Array(text.utf8)[...]))
        #expect(
            try plan(file).lines(after: answer) == [
                #"device t3: place none → "Hall""#, "limit cold: high 8 → 9", "receiver phone: follows these changes",
            ])
        #expect(try plan(file).lines(after: .null) == nil)
    }

    @Test(arguments: ["", "<h1>Not Found</h1>", #"{"message":"no route"}"#])
    func theRefusalOfAProxyIsNoOlderNode(body: String) async throws {
        #expect(try await !NodeClient.lacks("/changes", answering: 404, Array(body.utf8), at: ""))
    }

    @Test func aFormulaIsExportedAndApplied() throws {
        let file = #"{"devices":[{"device_id":"t3","metrics":[{"type":"f","formula":{"of":["t"],"scale":1.8}}]}]}"#
        let exported = String(decoding: try Configuration(file: Array(file.utf8)).text, as: UTF8.self)
        let body = #"{"formula":{"operation":"sum","of":["t"],"scale":1.8,"offset":0}}"#
        #expect(try requests(exported) == ["patch /devices/-/metrics/-?device_id=t3&type=f " + body])
    }

    @Test func othersGoOnlyOnRequestAndASeriesKeepsItsRole() throws {
        #expect(try requests("{}").isEmpty)
        let file = #"{"devices":[{"device_id":"t3","metrics":[{"type":"rssi","role":"stored"}]}]}"#
        #expect(
            try requests(file, removesOthers: true) == [
                #"patch /devices/-/metrics/-?device_id=t3&type=rssi {"role":"stored"}"#,
                #"patch /devices/-/metrics/-?device_id=*&type=rssi {"role":null}"#, "delete /limits/cold ",
            ])
    }

    @Test func aReceiverGetsItsRulesFirstAndNoAddress() throws {
        let file = #"{"limits":[{"id":"a","type":"t","low":1}],"receivers":[{"name":"phone","rules":"only high"}]}"#
        #expect(try requests(file).first == #"put /receivers/phone {"rules":"only high"}"#)
    }

    @Test(arguments: [
        ("[]", "the file: must be an object"), (#"{"limit":[]}"#, "limit: is unknown"),
        ("{\n\"limits\":[],\n}", "line 2: remove the comma"), ("{\n// cold\n}", "line 2: JSON has no comments"),
        ("{\"limits\":[]\n\"roles\":[]}", "line 2: expected a comma"), ("{“limits”:[]}", "line 1: expected a name"),
        (#"{"limits":[],"limits":[]}"#, "limits: is there twice"),
        (String(repeating: "[", count: 99), "line 1: too many"),
        (#"{"limits":[{"id":"a","type":"t","low":1,"high":1e400}]}"#, "line 1: expected a number"),
        (#"{"limits":[{"id":"a","type":"t","low":1,"high":NaN}]}"#, "line 1: expected a number"),
        (#"{"limits":[{"id":"a","type":"t","high":"8"}]}"#, "limits[0].high (a): must be a number"),
        (#"{"limits":[{"id":"a","type":"t","hihg":8}]}"#, "limits[0].hihg (a): is unknown"),
        (#"{"limits":[{"id":"a","type":"t","low":9,"high":8}]}"#, "limits[0] (a): low must be below"),
        (#"{"limits":[{"id":"a","type":"t","low":9,"is":["x"]}]}"#, "limits[0] (a): needs low or high"),
        (#"{"limits":[{"id":"a","type":"t","low":9,"for":"8d"}]}"#, "limits[0].for (a): must be a duration"),
        (#"{"limits":[{"id":"a b","type":"t","low":9}]}"#, "limits[0].id (a b): must be"),
        (#"{"devices":[{"device_id":"d"},{"device_id":"d"}]}"#, "devices[1]: 'd' is also in devices[0]"),
        (#"{"devices":[{"name":"Tank"}]}"#, "devices[0].device_id: is missing"),
        (#"{"devices":[{"device_id":"d","name":"a\nb"}]}"#, "devices[0].name (d): must be one line"),
        (#"{"devices":[{"device_id":"d","name":"\ud800"}]}"#, "line 1: a text"),
        (#"{"devices":[{"device_id":"d","labels":{"a=b":"c"}}]}"#, "devices[0].labels.a=b (d): needs a key"),
        (#"{"devices":[{"device_id":"d","metrics":[{"type":"t","valid":{}}]}]}"#, "devices[0].metrics[0].valid (d)"),
        (#"{"devices":[{"device_id":"*","metrics":[{"type":"t","role":"stored"}]}]}"#, "devices[0].metrics[0].role"),
        (#"{"roles":[{"devices":"d","type":"t","role":"stored"}]}"#, "roles[0]: has no *"),
        (#"{"receivers":[{"name":"phone"}]}"#, "receivers[0]: needs rules"),
        (#"{"receivers":[{"name":"phone","address":"x","rules":""}]}"#, "receivers[0].address: is unknown"),
        (#"{"receivers":[{"name":"vet","rules":""}]}"#, "receivers[0] (vet): there is no such receiver"),
        (#"{"receivers":[{"name":"mail","rules":""}]}"#, "receivers[0] (mail): the nodes' settings"),
    ])
    func aMistakeIsNamedByItsPlace(file: String, words: String) {
        let fault = #expect(throws: ConfigFault.self) { try plan(file) }
        #expect(fault?.description.hasPrefix(words) == true, "\(String(describing: fault))")
    }
}
