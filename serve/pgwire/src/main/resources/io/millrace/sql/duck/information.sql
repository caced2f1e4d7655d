-- The standard's information_schema.
CREATE VIEW millrace_information.schemata AS
SELECT 'millrace' AS catalog_name, nspname AS schema_name, 'millrace' AS schema_owner FROM millrace_catalog.pg_namespace;

CREATE VIEW millrace_information.tables AS
SELECT 'millrace' AS table_catalog, 'public' AS table_schema, served_name AS table_name, 'BASE TABLE' AS table_type, 'NO' AS is_insertable_into
FROM millrace_catalog.served_tables;

CREATE VIEW millrace_information.columns AS
SELECT 'millrace' AS table_catalog, 'public' AS table_schema, served_name AS table_name, column_name, column_number::INT AS ordinal_position,
  NULL::TEXT AS column_default, if(is_required, 'NO', 'YES') AS is_nullable, coalesce(sql_name, 'ARRAY') AS data_type,
  NULL::INT AS character_maximum_length, (nullif(modifier, -1) - 4) >> 16 AS numeric_precision, (nullif(modifier, -1) - 4) & 65535 AS numeric_scale,
  if(typname LIKE 'time%', 6, NULL) AS datetime_precision, 'pg_catalog' AS udt_schema, typname AS udt_name, 'NO' AS is_identity,
  'NEVER' AS is_generated, 'NO' AS is_updatable
FROM millrace_catalog.served_tables JOIN millrace_catalog.served_columns USING (table_id)
  JOIN millrace_catalog.pg_type ON oid = type_id LEFT JOIN millrace_catalog.known_types USING (type_id)
ORDER BY table_name, ordinal_position;

CREATE VIEW millrace_information.key_column_usage AS
SELECT 'millrace' AS constraint_catalog, 'public' AS constraint_schema, served_name || '_pkey' AS constraint_name,
  'millrace' AS table_catalog, 'public' AS table_schema, served_name AS table_name, column_name, key_position::INT AS ordinal_position
FROM millrace_catalog.served_tables JOIN millrace_catalog.served_columns USING (table_id) WHERE key_position > 0;

CREATE VIEW millrace_information.table_constraints AS
SELECT * EXCLUDE (column_name, ordinal_position), 'PRIMARY KEY' AS constraint_type
FROM millrace_information.key_column_usage WHERE ordinal_position = 1;

CREATE TABLE millrace_information.views (table_catalog TEXT, table_schema TEXT, table_name TEXT, view_definition TEXT);
