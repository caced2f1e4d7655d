-- The tables of pg_catalog that clients ask, with the columns that they ask for. All rows come from the first three, which Catalog fills.
CREATE SCHEMA public;
CREATE SCHEMA millrace_catalog;
CREATE SCHEMA millrace_information;
SET search_path = 'millrace_catalog';

CREATE TABLE known_types (type_id INT, array_id INT, short_name TEXT, sql_name TEXT, type_bytes SMALLINT);
CREATE TABLE served_tables (table_id INT, served_name TEXT, column_count SMALLINT, key_numbers SMALLINT[]);
CREATE TABLE served_columns (table_id INT, column_number SMALLINT, column_name TEXT, type_id INT, modifier INT, column_bytes SMALLINT,
  is_required BOOL, key_position SMALLINT);

CREATE VIEW pg_namespace AS
SELECT *, 10 AS nspowner, NULL::TEXT[] AS nspacl
FROM (VALUES (11, 'pg_catalog'), (2200, 'public'), (13000, 'information_schema')) AS n(oid, nspname);

CREATE VIEW pg_database AS
SELECT 1 AS oid, 'millrace' AS datname, 10 AS datdba, 6 AS encoding, 'C' AS datcollate, 'C' AS datctype, false AS datistemplate,
  true AS datallowconn, -1 AS datconnlimit, 1663 AS dattablespace, NULL::TEXT[] AS datacl;

CREATE VIEW pg_roles AS
SELECT 10 AS oid, 'millrace' AS rolname, false AS rolsuper, true AS rolinherit, false AS rolcreaterole, false AS rolcreatedb,
  false AS rolcanlogin, false AS rolreplication, false AS rolbypassrls, -1 AS rolconnlimit, NULL::TIMESTAMPTZ AS rolvaliduntil;
CREATE VIEW pg_user AS SELECT rolname AS usename, oid AS usesysid, rolsuper AS usesuper FROM pg_roles;
CREATE VIEW pg_am AS SELECT * FROM (VALUES (2, 'heap', 't'), (405, 'hash', 'i')) AS a(oid, amname, amtype);
CREATE VIEW pg_tablespace AS SELECT 1663 AS oid, 'pg_default' AS spcname, 10 AS spcowner;

CREATE VIEW pg_settings AS
SELECT key AS name, value ->> '$' AS setting, 'user' AS context, 'string' AS vartype, NULL::TEXT[] AS enumvals
FROM json_each(getvariable('settings')::JSON);

CREATE VIEW pg_type AS
SELECT *, 11 AS typnamespace, 10 AS typowner, 'b' AS typtype, ',' AS typdelim, 0 AS typrelid, false AS typnotnull, 0 AS typbasetype,
  -1 AS typtypmod, 0 AS typndims, 0 AS typcollation, NULL::TEXT AS typdefault, true AS typisdefined
FROM (
  SELECT type_id AS oid, short_name AS typname, type_bytes AS typlen, 0 AS typelem, array_id AS typarray, short_name || 'in' AS typinput,
    CASE WHEN short_name ~ '^(int\d|float|numeric|oid)' THEN 'N' WHEN short_name ~ 'date|time' THEN 'D'
      WHEN short_name ~ 'text|char|name' THEN 'S' WHEN short_name = 'bool' THEN 'B' ELSE 'U' END AS typcategory
  FROM known_types
  UNION ALL SELECT array_id, '_' || short_name, -1::SMALLINT, type_id, 0, 'pg_catalog.array_in', 'A' FROM known_types);

CREATE VIEW pg_class AS
SELECT *, 2200 AS relnamespace, 0 AS reltype, 0 AS reloftype, 10 AS relowner, 0 AS reltablespace, 0 AS relpages, -1::REAL AS reltuples,
  0 AS reltoastrelid, 'p' AS relpersistence, 0 AS relchecks, false AS relhasrules, false AS relhastriggers, false AS relhassubclass,
  false AS relrowsecurity, false AS relforcerowsecurity, false AS relispartition, 'd' AS relreplident, NULL::TEXT[] AS relacl,
  NULL::TEXT[] AS reloptions, NULL::TEXT AS relpartbound
FROM (
  SELECT table_id AS oid, served_name AS relname, 'r' AS relkind, 2 AS relam, column_count AS relnatts, key_numbers <> [] AS relhasindex
  FROM served_tables
  UNION ALL SELECT table_id + 1, served_name || '_pkey', 'i', 405, len(key_numbers), false FROM served_tables WHERE key_numbers <> []);

CREATE VIEW pg_attribute AS
SELECT attrelid, attnum, column_name AS attname, type_id AS atttypid, modifier AS atttypmod, column_bytes AS attlen,
  is_required AS attnotnull, false AS atthasdef, false AS attisdropped, true AS attislocal, '' AS attidentity, '' AS attgenerated,
  0 AS attcollation, 0 AS attndims, 'p' AS attstorage, '' AS attcompression, -1 AS attstattarget, NULL::TEXT[] AS attacl,
  NULL::TEXT[] AS attoptions
FROM (
  SELECT table_id AS attrelid, column_number AS attnum, * FROM served_columns
  UNION ALL SELECT table_id + 1, key_position, * FROM served_columns WHERE key_position > 0);

CREATE VIEW pg_index AS
SELECT table_id + 1 AS indexrelid, table_id AS indrelid, len(key_numbers) AS indnatts, len(key_numbers) AS indnkeyatts,
  key_numbers AS indkey, [0 FOR k IN key_numbers] AS indoption, true AS indisunique, true AS indisprimary, true AS indisvalid,
  true AS indimmediate, false AS indisexclusion, false AS indisclustered, false AS indisreplident, NULL::TEXT AS indexprs, NULL::TEXT AS indpred
FROM served_tables WHERE key_numbers <> [];

CREATE VIEW pg_constraint AS
SELECT table_id + 2 AS oid, served_name || '_pkey' AS conname, 2200 AS connamespace, 'p' AS contype, table_id AS conrelid,
  table_id + 1 AS conindid, key_numbers AS conkey, false AS condeferrable, false AS condeferred, true AS convalidated, 0 AS contypid,
  0 AS conparentid, 0 AS confrelid, ' ' AS confupdtype, ' ' AS confdeltype, NULL::SMALLINT[] AS confkey, NULL::TEXT AS conbin
FROM served_tables WHERE key_numbers <> [];

CREATE VIEW pg_tables AS
SELECT 'public' AS schemaname, served_name AS tablename, 'millrace' AS tableowner, NULL::TEXT AS tablespace, key_numbers <> [] AS hasindexes
FROM served_tables;

-- What there is none of.
CREATE TABLE pg_attrdef (oid INT, adrelid INT, adnum SMALLINT, adbin TEXT);
CREATE TABLE pg_auth_members (roleid INT, member INT, grantor INT, admin_option BOOL);
CREATE TABLE pg_collation (oid INT, collname TEXT, collnamespace INT);
CREATE TABLE pg_depend (classid INT, objid INT, objsubid INT, refclassid INT, refobjid INT, refobjsubid INT, deptype TEXT);
CREATE TABLE pg_description (objoid INT, classoid INT, objsubid INT, description TEXT);
CREATE TABLE pg_enum (oid INT, enumtypid INT, enumsortorder REAL, enumlabel TEXT);
CREATE TABLE pg_extension (oid INT, extname TEXT, extnamespace INT, extversion TEXT);
CREATE TABLE pg_inherits (inhrelid INT, inhparent INT, inhseqno INT, inhdetachpending BOOL);
CREATE TABLE pg_matviews (schemaname TEXT, matviewname TEXT, matviewowner TEXT, definition TEXT);
CREATE TABLE pg_policy (oid INT, polname TEXT, polrelid INT, polcmd TEXT, polpermissive BOOL, polroles INT[], polqual TEXT, polwithcheck TEXT);
CREATE TABLE pg_proc (oid INT, proname TEXT, pronamespace INT, proowner INT, prokind TEXT, prorettype INT, proretset BOOL,
  proargtypes INT[], proallargtypes INT[], proargmodes TEXT[], proargnames TEXT[]);
CREATE TABLE pg_publication (oid INT, pubname TEXT, puballtables BOOL);
CREATE TABLE pg_publication_rel (oid INT, prpubid INT, prrelid INT);
CREATE TABLE pg_range (rngtypid INT, rngsubtype INT, rngmultitypid INT);
CREATE TABLE pg_sequence (seqrelid INT, seqstart BIGINT, seqincrement BIGINT, seqmax BIGINT, seqmin BIGINT, seqcache BIGINT, seqcycle BOOL);
CREATE TABLE pg_statistic_ext (oid INT, stxrelid INT, stxname TEXT, stxnamespace INT, stxstattarget INT, stxkind TEXT[]);
CREATE TABLE pg_trigger (oid INT, tgrelid INT, tgname TEXT, tgenabled TEXT, tgisinternal BOOL);
CREATE TABLE pg_views (schemaname TEXT, viewname TEXT, viewowner TEXT, definition TEXT);
