extension LineFuzz: Seeded {
    /// The first byte, `1`, selects the automatic precision.
    static func seeds() -> [Seed] {
        [
            Seed("telegraf", "1cpu,cpu=cpu3,host=pi idle=98.21428571428571,n=3i 1797628700000000000\n"),
            Seed("strings", "1°C,entity_id=oven value=181.5,a=\"x y=\\\"z\\\"\",b=\"one\ntwo\" 1797628700\r\n"),
            Seed("escapes", "1my\\ air,device=a\\,b,zone=x\\=y,room=\"a b\",path=C:\\\\ t\\ 1=-2e3"),
            Seed("tags", "1# DML\n\n flow,pump=1 on=t,off=FALSE\nflow,a=on,b=,unit=l value=3u 1797628700123"),
            Seed("broken", "1a t=NaN\na t=\"x\na,b t=1\na t=1 soon\na t=1 5\na"),
            Seed("long-name", "1disk,host=h,path=\(String(repeating: "é", count: 70)) used=1"),
        ]
    }
}
