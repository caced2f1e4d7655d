-- The rows of the standard's information_schema, named as in catalog.sql.
CREATE VIEW schemata_rows AS
SELECT 'millrace' AS catalog_name, nspname AS schema_name, 'millrace' AS schema_owner FROM pg_namespace_rows;

CREATE VIEW tables_rows AS
SELECT 'millrace' AS table_catalog, served_schema AS table_schema, served_name AS table_name,
  CASE served_kind WHEN 'v' THEN 'VIEW' WHEN 'f' THEN 'FOREIGN' ELSE 'BASE TABLE' END AS table_type, 'NO' AS is_insertable_into, 'NO' AS is_typed
FROM served_tables;

CREATE VIEW views_rows AS
SELECT 'millrace' AS table_catalog, schemaname AS table_schema, viewname AS table_name, definition AS view_definition, 'NONE' AS check_option,
  'NO' AS is_updatable, 'NO' AS is_insertable_into
FROM pg_views_rows;

CREATE VIEW columns_rows AS
SELECT 'millrace' AS table_catalog, served_schema AS table_schema, served_name AS table_name, column_name, column_number AS ordinal_position,
  if(is_required, 'NO', 'YES') AS is_nullable, coalesce(sql_name, 'ARRAY') AS data_type,
  CASE WHEN typname ~ '^int' THEN 8 * typlen WHEN typname = 'float4' THEN 24 WHEN typname = 'float8' THEN 53
    WHEN typname = 'numeric' THEN (modifier - 4) >> 16 END AS numeric_precision,
  CASE WHEN typname = 'numeric' THEN 10 WHEN typcategory = 'N' THEN 2 END AS numeric_precision_radix,
  CASE WHEN typname ~ '^int' THEN 0 WHEN typname = 'numeric' THEN (modifier - 4) & 65535 END AS numeric_scale,
  CASE WHEN typname ~ '^time' THEN 6 WHEN typname = 'date' THEN 0 END AS datetime_precision,
  'millrace' AS udt_catalog, 'pg_catalog' AS udt_schema, typname AS udt_name, column_number AS dtd_identifier, 'NO' AS is_self_referencing,
  'NO' AS is_identity, 'NO' AS identity_cycle, 'NEVER' AS is_generated, 'NO' AS is_updatable
FROM served_tables JOIN served_columns USING (table_id) JOIN pg_type_rows ON oid = type_id LEFT JOIN known_types USING (type_id)
ORDER BY table_name, ordinal_position;

CREATE VIEW key_column_usage_rows AS
SELECT 'millrace' AS constraint_catalog, served_schema AS constraint_schema, served_name || '_pkey' AS constraint_name,
  'millrace' AS table_catalog, served_schema AS table_schema, served_name AS table_name, column_name, key_position AS ordinal_position
FROM served_tables JOIN served_columns USING (table_id) WHERE key_position > 0;
CREATE VIEW constraint_column_usage_rows AS FROM key_column_usage_rows;

CREATE VIEW table_constraints_rows AS
SELECT *, 'PRIMARY KEY' AS constraint_type, 'NO' AS is_deferrable, 'NO' AS initially_deferred, 'YES' AS enforced
FROM key_column_usage_rows WHERE ordinal_position = 1;
