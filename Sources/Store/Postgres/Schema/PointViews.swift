package import Ports
import SQL
package import Telemetry

/// The view `point_readings`, which has what `/history` exports: with fittings joined and without struck readings
/// (docs/use/grafana.md). The other views and the functions serve it.
enum PointViews {
    static let addition = (table: "fitted_series", column: "shift", script: [table, functions, views].joined())

    private static let table = """
        CREATE TABLE fitted_series (
            device text COLLATE "C" NOT NULL, metric text COLLATE "C" NOT NULL, depth integer NOT NULL,
            sensor text COLLATE "C" NOT NULL, sensor_metric text COLLATE "C" NOT NULL, start timestamptz NOT NULL,
            finish timestamptz NOT NULL, scale double precision NOT NULL, shift double precision NOT NULL,
            PRIMARY KEY (device, metric, depth));

        """

    /// They mirror `UnitConversion.reading` and `StruckReadings.contains`. `next_reading` is planned only when it is
    /// called, because a query without an end in time locks all later chunks.
    private static let functions = """
        CREATE OR REPLACE FUNCTION converted(value double precision, scale double precision, shift double precision)
        RETURNS double precision LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$ SELECT CASE
            WHEN scale = 1 AND shift = 0 OR value >= 9e15 AND value < 9.001e15 OR abs(value) > 1e290 THEN value
            WHEN abs(value) < 1e-290 THEN round(shift * 1e9) / 1e9
            WHEN abs(value * scale + shift) < 1e6 THEN round((value * scale + shift) * 1e9) / 1e9
            ELSE value * scale + shift END $$;
        CREATE OR REPLACE FUNCTION run_number(body bytea, run integer, place integer)
        RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
            SELECT ('x' || encode(substring(body FROM 32 * run + 8 * place + 1 FOR 8), 'hex'))::bit(64)::bigint $$;
        CREATE OR REPLACE FUNCTION is_struck(body bytea, moment timestamptz, value double precision)
        RETURNS boolean LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path FROM CURRENT AS $$
        DECLARE
            micros bigint := extract(epoch FROM moment) * 1000000;
            runs integer := length(body) / 32;
            low integer := 0;
            high integer := runs;
        BEGIN
            WHILE low < high LOOP
                IF run_number(body, (low + high) / 2, 1) < micros THEN low := (low + high) / 2 + 1;
                ELSE high := (low + high) / 2; END IF;
            END LOOP;
            WHILE low < runs AND run_number(body, low, 0) <= micros LOOP
                IF (micros - run_number(body, low, 0)) % run_number(body, low, 2) = 0
                    AND run_number(body, low, 3) IN (-1, run_number(float8send(value), 0, 0)) THEN RETURN true; END IF;
                low := low + 1;
            END LOOP;
            RETURN false;
        END $$;
        CREATE OR REPLACE FUNCTION next_reading(
            of_device text, of_metric text, start timestamptz, finish timestamptz, body bytea)
        RETURNS timestamptz LANGUAGE plpgsql STABLE PARALLEL SAFE SET search_path FROM CURRENT
        SET plan_cache_mode = force_custom_plan AS $$
        DECLARE
            own bigint := (SELECT series.id FROM series JOIN devices ON devices.id = series.device
                WHERE devices.name = of_device AND series.metric = of_metric);
        BEGIN
            RETURN coalesce(
                (SELECT time FROM readings WHERE series = own AND time >= start AND time < finish
                    AND length(body) > 0 AND NOT is_struck(body, time, value) ORDER BY time LIMIT 1),
                (SELECT time FROM readings WHERE series = own AND time >= finish AND time < finish + INTERVAL '2 days'
                    ORDER BY time LIMIT 1),
                (SELECT time FROM readings WHERE series = own AND time >= finish ORDER BY time LIMIT 1), 'infinity');
        END $$;
        ALTER TABLE journal ALTER COLUMN body SET STORAGE EXTERNAL;

        """

    /// A strike on a sensor also covers the readings of those that it has replaced. A derived series lapses until its
    /// struck operand has a value that counts, as in `Archive.strikes`. `struck.times` spares most readings the closer look.
    private static let views = """
        CREATE VIEW point_sensors AS
            SELECT device, metric, depth, sensor, sensor_metric, start, finish, scale, shift FROM fitted_series
            UNION ALL
            SELECT devices.name, series.metric, 0, devices.name, series.metric, '-infinity', 'infinity', 1, 0
            FROM series JOIN devices ON devices.id = series.device
            WHERE NOT EXISTS (SELECT FROM fitted_series WHERE device = devices.name AND metric = series.metric);
        CREATE VIEW point_strikes AS
            SELECT part.device, part.metric, part.depth, strike.start, strike.finish, strike.body,
                strike.metric IS NULL AS is_stepped, strike.link IS NULL AS is_passed_back
            FROM point_sensors AS part JOIN journal AS strike ON strike.device = part.sensor COLLATE "default"
            WHERE strike.kind = 'strike' AND strike.withdrawn IS NULL
                AND coalesce(strike.metric = part.sensor_metric COLLATE "default", true);
        CREATE VIEW point_lapses AS
            SELECT part.device, part.metric, part.depth,
                CASE WHEN strike.written < other.ended THEN greatest(strike.start, other.ended) ELSE strike.start END AS start,
                next_reading(strike.device, strike.metric, strike.start, strike.finish, strike.body) AS finish,
                CASE WHEN coalesce(length(strike.body), 0) = 0 THEN strike.finish ELSE strike.start END AS passed_back
            FROM point_sensors AS part
            JOIN device_names AS formula
                ON formula.device = part.sensor AND formula.metric = part.sensor_metric AND formula.field = 'formula'
            JOIN journal AS strike ON strike.device = part.sensor COLLATE "default"
            CROSS JOIN LATERAL (
                SELECT max(made) AS ended FROM plant_edits AS edit JOIN plant_changes ON plant_changes.id = edit.change
                WHERE edit.kind = 'name' AND edit.subject = formula.device AND edit.metric = formula.metric
                    AND edit.field = 'formula' AND edit.old_value <> ''
                    AND strike.metric <> ALL ((string_to_array(edit.old_value, E'\\t'))[4:])) AS other
            WHERE strike.kind = 'strike' AND strike.withdrawn IS NULL
                AND strike.metric COLLATE "C" = ANY ((string_to_array(formula.value, E'\\t'))[4:]);
        CREATE VIEW point_readings AS
            SELECT part.device, part.metric, readings.time, converted(readings.value, part.scale, part.shift) AS value,
                readings.score, readings.result, part.sensor
            FROM point_sensors AS part
            JOIN devices ON devices.name = part.sensor
            JOIN series ON series.device = devices.id AND series.metric = part.sensor_metric
            CROSS JOIN LATERAL (
                SELECT range_agg(tstzrange(start, finish)) AS times FROM point_strikes
                WHERE device = part.device AND metric = part.metric AND depth <= part.depth) AS struck
            CROSS JOIN LATERAL (
                SELECT range_agg(tstzrange(start, greatest(start, CASE WHEN depth = part.depth THEN finish ELSE passed_back END)))
                    AS times
                FROM point_lapses
                WHERE device = part.device AND metric = part.metric AND depth <= part.depth) AS lapsed
            JOIN readings ON readings.series = series.id AND readings.time >= part.start AND readings.time < part.finish
            WHERE CASE WHEN lapsed.times @> readings.time THEN false WHEN struck.times @> readings.time THEN NOT EXISTS (
                SELECT FROM point_strikes
                WHERE device = part.device AND metric = part.metric AND depth <= part.depth
                    AND (depth = part.depth OR is_passed_back) AND start <= readings.time AND readings.time < finish
                    AND CASE WHEN is_stepped THEN extract(epoch FROM readings.time - start) % 1 = 0
                        ELSE coalesce(length(body), 0) = 0 OR is_struck(body, readings.time, readings.value) END)
                ELSE true END
        """
}

extension PostgresStore: ViewStore {
    package func show(_ parts: [FittedSeries], of device: DeviceID) async throws(StoreError) {
        try await write("updating the views") { link in
            try link.run("DELETE FROM fitted_series WHERE device = $1", [.text(device.text)])
            try link.query(
                "INSERT INTO fitted_series SELECT $1, * FROM unnest($2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT DO NOTHING",
                [
                    .text(device.text), .texts(parts.map(\.metric.text)),
                    .int32s(parts.map { Int32(clamping: $0.depth) }),
                    .texts(parts.map(\.sensor.device.text)), .texts(parts.map(\.sensor.metric.text)),
                    .times(parts.map(\.range.lowerBound)), .times(parts.map(\.range.upperBound)),
                    .doubles(parts.map(\.scale)), .doubles(parts.map(\.shift)),
                ])
        }
    }

    package func forgetFitted(allBut devices: [DeviceID]) async throws(StoreError) {
        try await write("updating the views") { link in
            _ = try link.query("DELETE FROM fitted_series WHERE device <> ALL ($1)", [.texts(devices.map(\.text))])
        }
    }
}
