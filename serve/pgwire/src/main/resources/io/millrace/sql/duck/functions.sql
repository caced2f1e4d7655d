-- PostgreSQL's functions that DuckDB lacks, or answers from its own catalog. An argument is put into a macro as it is written, so the
-- subqueries here read only tables whose columns have names that no client uses.
CREATE MACRO version() AS 'PostgreSQL 14.0 (Millrace)';
CREATE MACRO current_database() AS 'millrace';
CREATE MACRO current_schemas(implicit) AS CASE WHEN implicit THEN ['pg_catalog', 'public'] ELSE ['public'] END;
CREATE MACRO pg_get_userbyid(id) AS 'millrace';
CREATE MACRO pg_encoding_to_char(id) AS 'UTF8';
CREATE MACRO pg_client_encoding() AS 'UTF8';
CREATE MACRO pg_is_in_recovery() AS false;
CREATE MACRO pg_get_keywords() AS TABLE SELECT keyword_name AS word FROM duckdb_keywords();

CREATE TABLE reserved_words AS SELECT keyword_name FROM duckdb_keywords() WHERE keyword_category = 'reserved';
CREATE MACRO quote_ident(given) AS
  CASE WHEN given ~ '^[a-z_][a-z0-9_]*$' AND NOT list_contains((SELECT list(keyword_name) FROM millrace_catalog.reserved_words), given)
    THEN given ELSE '"' || replace(given, '"', '""') || '"' END;
CREATE MACRO quote_literal(given) AS '''' || replace(given::TEXT, '''', '''''') || '''';
CREATE MACRO parse_ident(given) AS
  [CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END FOR part IN regexp_extract_all(given, '("[^"]*")+|[^. ]+')];
CREATE MACRO array_lower(items, dimension) AS CASE WHEN len(items) > 0 THEN 1 END;
CREATE MACRO array_upper(items, dimension) AS nullif(len(items), 0);
CREATE MACRO millrace_information._pg_expandarray(items) AS unnest(list_transform(items, lambda item, place: {x: item, n: place}));

CREATE MACRO format_type(id, digits) AS (
  SELECT sql_name || CASE WHEN digits > 4 AND type_id = 1700 THEN format('({},{})', (digits - 4) >> 16, (digits - 4) & 65535) ELSE '' END
    || CASE WHEN id = array_id THEN '[]' ELSE '' END
  FROM millrace_catalog.known_types WHERE id IN (type_id, array_id));

-- A cast to regclass and its like is both a name and a number in PostgreSQL. Here it turns one into the other.
CREATE MACRO to_regclass(given) AS (SELECT table_id FROM millrace_catalog.served_tables WHERE served_name = parse_ident(given)[-1]);
CREATE MACRO to_regtype(given) AS (SELECT type_id FROM millrace_catalog.known_types WHERE given IN (short_name, sql_name));
CREATE MACRO as_regclass
  (given TEXT) AS coalesce(TRY_CAST(given AS INT), to_regclass(given)),
  (id BIGINT) AS (SELECT served_name FROM millrace_catalog.served_tables WHERE table_id = id);
CREATE MACRO as_regtype(given TEXT) AS to_regtype(given), (id BIGINT) AS format_type(id, -1);
CREATE MACRO as_regnamespace
  (given TEXT) AS (SELECT map(list(nspname), list(oid)) FROM millrace_catalog.pg_namespace)[given],
  (id BIGINT) AS (SELECT map(list(oid), list(nspname)) FROM millrace_catalog.pg_namespace)[id];

CREATE VIEW served_keys AS
SELECT table_id, served_name, list(quote_ident(column_name) ORDER BY key_position) AS key_names
FROM served_tables JOIN served_columns USING (table_id) WHERE key_position > 0 GROUP BY ALL;
CREATE MACRO pg_get_constraintdef(id, pretty := false) AS
  (SELECT 'PRIMARY KEY (' || array_to_string(key_names, ', ') || ')' FROM millrace_catalog.served_keys WHERE table_id + 2 = id);
CREATE MACRO pg_get_indexdef(id, place := 0, pretty := false) AS (
  SELECT CASE WHEN place > 0 THEN key_names[place] ELSE format('CREATE UNIQUE INDEX {} ON public.{} USING hash ({})',
    quote_ident(served_name || '_pkey'), quote_ident(served_name), array_to_string(key_names, ', ')) END
  FROM millrace_catalog.served_keys WHERE table_id + 1 = id);

-- About what there is none of: defaults, comments, views, sequences, statistics, stored functions, partitions, files.
CREATE MACRO pg_get_expr(tree, id, pretty := false) AS NULL::TEXT;
CREATE MACRO obj_description(id, kind := '') AS NULL::TEXT;
CREATE MACRO col_description(id, place) AS NULL::TEXT;
CREATE MACRO pg_get_viewdef(id, pretty := false) AS NULL::TEXT;
CREATE MACRO pg_get_serial_sequence(of_table, of_column) AS NULL::TEXT;
CREATE MACRO pg_get_statisticsobjdef_columns(id) AS NULL::TEXT;
CREATE MACRO pg_get_function_result(id) AS NULL::TEXT;
CREATE MACRO pg_get_function_arguments(id) AS NULL::TEXT;
CREATE MACRO pg_relation_is_publishable(id) AS false;
CREATE MACRO pg_partition_ancestors(id) AS TABLE SELECT 0 AS relid WHERE false;
CREATE MACRO pg_table_size(id) AS NULL::BIGINT;
CREATE MACRO pg_relation_size(id) AS NULL::BIGINT;
CREATE MACRO pg_total_relation_size(id) AS NULL::BIGINT;
