extension TableFuzz: Seeded {
    static func seeds() -> [Seed] {
        let utf16 = "\u{FEFF}time\tv\n45616.25\t1\n".utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        return [
            Seed(
                "long",
                "\u{7}timestamp,device_id,type,value\n2024-11-20T06:00:00Z,a,t,21.5\n1732082460,\"b \"\"2\"\"\",t,\"1,234\"\n"
            ),
            Seed(
                "wide",
                "\u{2}sep=;\r\nTitle\r\nDatum;Zeit;Temp (°C);p\r\n27.10.2024;02:30;21,5;1.013\r\n27.10.2024;02:00;;n/a\r\n"
            ),
            Seed("spelled", "\u{5}Date\tv\n11/20/24 6:00 PM\t1 kW\n20-Nov-24 06:00 CET\t(2)\n"),
            Seed("utf16", [3] + utf16),
        ]
    }
}
