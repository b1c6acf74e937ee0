-- Creates the role starling_reader, which can read device data and change nothing. Run it as a superuser in Starling's
-- database, after a node has started once. Running it again sets a new password.
--
--   psql --dbname starling --set password="$(cat reader-password)" --file reader.sql

\set ON_ERROR_STOP on
BEGIN;

SELECT 'CREATE ROLE starling_reader' WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'starling_reader') \gexec
ALTER ROLE starling_reader LOGIN CONNECTION LIMIT 20 PASSWORD :'password';
ALTER ROLE starling_reader SET default_transaction_read_only = on;
-- A running query holds locks that an upgrade of the schema and the removal of old chunks wait for.
ALTER ROLE starling_reader SET statement_timeout = '30s';
ALTER ROLE starling_reader SET idle_in_transaction_session_timeout = '30s';

SELECT format('GRANT CONNECT ON DATABASE %I TO starling_reader', current_database()),
    format('GRANT USAGE ON SCHEMA %I TO starling_reader', current_schema()) \gexec
GRANT SELECT ON point_readings, devices, series, readings, latest, alerts, device_names TO starling_reader;

COMMIT;
