-- The rows of pg_catalog. NAME_rows has those of the relation NAME, whose columns and types are in plan/relations.txt. Catalog fills the tables.
CREATE SCHEMA millrace_catalog;
SET search_path = 'millrace_catalog';

CREATE TABLE known_types (type_id INT, array_id INT, short_name TEXT, sql_name TEXT, type_bytes SMALLINT);
CREATE TABLE known_relations (relation_id INT, relation_name TEXT, relation_schema TEXT);
CREATE TABLE reserved_words (keyword_name TEXT);
CREATE TABLE served_schemas (served_schema_id INT, served_schema TEXT);
-- With the views and sources of a project. The kind is a relkind.
CREATE TABLE served_tables (table_id INT, project_name TEXT, served_schema_id INT, served_schema TEXT, served_name TEXT, served_kind TEXT,
  column_count SMALLINT, key_numbers SMALLINT[]);
CREATE TABLE served_columns (table_id INT, column_number SMALLINT, column_name TEXT, type_id INT, modifier INT, column_bytes SMALLINT,
  is_required BOOL, key_position SMALLINT);
-- The number of an expression is 0, and the option of a descending term 3.
CREATE TABLE served_indexes (secondary_id INT, table_id INT, secondary_name TEXT, term_numbers SMALLINT[], term_options SMALLINT[], term_texts TEXT[]);

-- The size of the served tables that the session may read. SessionValues provides the variable.
CREATE VIEW session_tables AS
SELECT key AS session_table, (value ->> 'rows')::BIGINT AS session_rows
FROM json_each(getvariable('session')::JSON, '$.tables');

CREATE VIEW session_secured AS
SELECT table_id AS secured_id FROM served_tables
WHERE project_name IN (SELECT value ->> '$' FROM json_each(getvariable('session')::JSON, '$.rowSecurity.tables'));

-- The ACLs of relations, and of schemas, whose names have a dot after them. CatalogPrivileges provides them.
CREATE VIEW session_grants AS
SELECT value ->> 'object' AS granted_object, value ->> 'grantee' AS grantee, value ->> 'item' AS acl_item, (value -> 'privileges')::TEXT[] AS granted,
  (value -> 'isDefault')::BOOL AS is_default
FROM json_each(getvariable('session')::JSON, '$.privileges.grants');
CREATE MACRO acl_of(object_name) AS (
  SELECT map(list(granted_object), list(items))
  FROM (SELECT granted_object, list(acl_item ORDER BY grantee <> 'millrace', acl_item) AS items FROM millrace_catalog.session_grants WHERE NOT is_default GROUP BY ALL))[object_name];

CREATE VIEW pg_settings_rows AS
SELECT key AS name, value ->> '$' AS setting, setting AS reset_val, 'user' AS context, 'string' AS vartype
FROM json_each(getvariable('session')::JSON, '$.settings');

CREATE VIEW pg_namespace_rows AS
SELECT *, 10 AS nspowner, acl_of(nspname || '.') AS nspacl
FROM (VALUES (11, 'pg_catalog'), (2200, 'public'), (13000, 'information_schema') UNION ALL FROM served_schemas) AS n(oid, nspname);

CREATE VIEW pg_database_rows AS
SELECT 1 AS oid, 'millrace' AS datname, 10 AS datdba, 6 AS encoding, 'c' AS datlocprovider, 'C' AS datcollate, 'C' AS datctype,
  true AS datallowconn, -1 AS datconnlimit, 1663 AS dattablespace;

CREATE VIEW pg_am_rows AS SELECT * FROM (VALUES (2, 'heap', 't'), (403, 'btree', 'i'), (405, 'hash', 'i')) AS a(oid, amname, amtype);
CREATE VIEW pg_tablespace_rows AS SELECT 1663 AS oid, 'pg_default' AS spcname, 10 AS spcowner;

-- Text sorts by code point. postgres_fdw imports this collation with the columns, and so agrees on the order of what it pushes down.
CREATE VIEW pg_collation_rows AS
SELECT 950 AS oid, 'C' AS collname, 11 AS collnamespace, 10 AS collowner, 'c' AS collprovider, true AS collisdeterministic,
  -1 AS collencoding, 'C' AS collcollate, 'C' AS collctype;

-- Drivers recognize types by their functions for input.
CREATE VIEW pg_proc_rows AS
SELECT *, 11 AS pronamespace, 10 AS proowner, 'f' AS prokind, 's' AS provolatile, 's' AS proparallel
FROM (VALUES (2400, 'array_recv'), (750, 'array_in')
  UNION ALL SELECT type_id + base, short_name || if(short_name ~ 'date|time|interval|numeric|uuid|json', '_', '') || verb
  FROM known_types, (VALUES (100000, 'recv'), (200000, 'in')) AS verbs(base, verb)) AS p(oid, proname);

CREATE VIEW pg_type_rows AS
SELECT *, 11 AS typnamespace, 10 AS typowner, 'b' AS typtype, ',' AS typdelim, -1 AS typtypmod, true AS typisdefined,
  typlen BETWEEN 1 AND 8 AS typbyval, if(typlen < 0, 'x', 'p') AS typstorage,
  if(ltrim(typname, '_') IN ('text', 'varchar', 'bpchar', 'name'), 950, 0) AS typcollation
FROM (
  SELECT type_id AS oid, short_name AS typname, type_bytes AS typlen, 0 AS typelem, array_id AS typarray,
    type_id + 200000 AS typinput, type_id + 100000 AS typreceive,
    CASE WHEN short_name ~ '^(int\d$|float|numeric|oid)' THEN 'N' WHEN short_name ~ 'date|time' THEN 'D' WHEN short_name = 'interval' THEN 'T'
      WHEN short_name ~ 'text|.char|name' THEN 'S' WHEN short_name = 'bool' THEN 'B' ELSE 'U' END AS typcategory
  FROM known_types
  UNION ALL SELECT array_id, '_' || short_name, -1, type_id, 0, 750, 2400, 'A' FROM known_types);

-- A materialized view is a table, unless the query asks for materialized views: see SessionValues.
CREATE VIEW pg_class_rows AS
SELECT *, served_schema_id AS relnamespace, 10 AS relowner, -1 AS reltuples, 'p' AS relpersistence, true AS relispopulated,
  oid IN (FROM session_secured) AS relrowsecurity, if(relkind IN ('r', 'm'), 'd', 'n') AS relreplident,
  if(relkind = 'i', NULL, acl_of(if(served_schema = 'public', relname, served_schema || '.' || relname))) AS relacl
FROM (
  SELECT table_id AS oid, served_name AS relname, if(served_kind IN ('r', 'm'), 2, 0) AS relam,
    if(served_kind = 'm' AND (getvariable('session')::JSON ->> 'asksForViews') IS DISTINCT FROM 'true', 'r', served_kind) AS relkind,
    column_count AS relnatts, key_numbers <> [] OR table_id IN (SELECT i.table_id FROM served_indexes i) AS relhasindex, served_schema_id, served_schema
  FROM served_tables
  UNION ALL SELECT table_id + 1, served_name || '_pkey', 405, 'i', len(key_numbers), false, served_schema_id, served_schema
  FROM served_tables WHERE key_numbers <> []
  UNION ALL SELECT secondary_id, secondary_name, 403, 'i', len(term_numbers), false, served_schema_id, served_schema
  FROM served_indexes JOIN served_tables USING (table_id));

CREATE VIEW pg_attribute_rows AS
SELECT attrelid, attnum, column_name AS attname, type_id AS atttypid, modifier AS atttypmod, column_bytes AS attlen,
  is_required AS attnotnull, true AS attislocal, if(type_id IN (25, 1009), 950, 0) AS attcollation, 'p' AS attstorage,
  (type_id IN (SELECT array_id FROM known_types))::INT AS attndims, -1 AS attstattarget, -1 AS attcacheoff
FROM (
  SELECT table_id AS attrelid, column_number AS attnum, * FROM served_columns
  UNION ALL SELECT table_id + 1, key_position, * FROM served_columns WHERE key_position > 0);

CREATE VIEW pg_index_rows AS
SELECT table_id + 1 AS indexrelid, table_id AS indrelid, len(key_numbers) AS indnatts, len(key_numbers) AS indnkeyatts,
  key_numbers AS indkey, [0 FOR k IN key_numbers] AS indoption, true AS indisunique, true AS indisprimary, true AS indisvalid,
  true AS indimmediate, true AS indisready, true AS indislive
FROM served_tables WHERE key_numbers <> []
UNION ALL SELECT secondary_id, table_id, len(term_numbers), len(term_numbers), term_numbers, term_options, false, false, true, true, true, true FROM served_indexes;

CREATE VIEW pg_constraint_rows AS
SELECT table_id + 2 AS oid, served_name || '_pkey' AS conname, served_schema_id AS connamespace, 'p' AS contype, table_id AS conrelid,
  table_id + 1 AS conindid, key_numbers AS conkey, true AS convalidated, ' ' AS confupdtype, ' ' AS confdeltype, ' ' AS confmatchtype,
  true AS conislocal, true AS connoinherit
FROM served_tables WHERE key_numbers <> [];

CREATE VIEW pg_tables_rows AS
SELECT served_schema AS schemaname, served_name AS tablename, 'millrace' AS tableowner, key_numbers <> [] OR table_id IN (SELECT i.table_id FROM served_indexes i) AS hasindexes,
  table_id IN (FROM session_secured) AS rowsecurity FROM served_tables
WHERE served_kind IN ('r', 'm');

CREATE VIEW session_views AS
SELECT table_id, served_schema, served_name, served_kind, key_numbers, value ->> '$' AS view_query
FROM served_tables LEFT JOIN json_each(getvariable('session')::JSON, '$.queries') ON key = project_name WHERE served_kind IN ('m', 'v');

CREATE VIEW pg_matviews_rows AS
SELECT served_schema AS schemaname, served_name AS matviewname, 'millrace' AS matviewowner, key_numbers <> [] OR table_id IN (SELECT i.table_id FROM served_indexes i) AS hasindexes, true AS ispopulated,
  view_query AS definition
FROM session_views WHERE served_kind = 'm';

CREATE VIEW pg_views_rows AS
SELECT served_schema AS schemaname, served_name AS viewname, 'millrace' AS viewowner, view_query AS definition FROM session_views
WHERE served_kind = 'v';

-- Sources are foreign tables, for which psql expects a server.
CREATE VIEW pg_foreign_server_rows AS SELECT 13001 AS oid, 'connectors' AS srvname, 10 AS srvowner FROM served_tables WHERE served_kind = 'f' LIMIT 1;
CREATE VIEW pg_foreign_table_rows AS SELECT table_id AS ftrelid, 13001 AS ftserver FROM served_tables WHERE served_kind = 'f';

CREATE VIEW pg_stat_user_tables_rows AS
SELECT table_id AS relid, served_schema AS schemaname, served_name AS relname, session_rows AS n_live_tup
FROM served_tables LEFT JOIN session_tables ON session_table = project_name WHERE served_kind IN ('r', 'm');
CREATE VIEW pg_stat_all_tables_rows AS FROM pg_stat_user_tables_rows;
