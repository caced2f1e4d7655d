-- PostgreSQL's functions about its catalog and session. An argument is put into a macro as it is written, so the subqueries here read only
-- tables whose columns have names that no client uses.
CREATE MACRO version() AS 'PostgreSQL 14.0 (Millrace)';
CREATE MACRO current_database() AS 'millrace';
CREATE MACRO current_schemas(implicit) AS
  if(implicit, ['pg_catalog'], []) || coalesce((getvariable('session')::JSON -> 'searchPath')::TEXT[], ['public']);

-- A relation is visible if the search path finds it by its name alone.
CREATE VIEW placed_relations AS
SELECT *, list_position(current_schemas(true), relation_schema) AS relation_place,
  coalesce(relation_place = min(relation_place) OVER (PARTITION BY relation_name), false) AS relation_is_visible
FROM known_relations;
CREATE MACRO pg_table_is_visible(id) AS
  list_contains((SELECT list(relation_id::BIGINT) FROM millrace_catalog.placed_relations WHERE relation_is_visible), id::BIGINT);

CREATE MACRO pg_get_userbyid(id) AS 'millrace';
CREATE MACRO pg_encoding_to_char(id) AS 'UTF8';
CREATE MACRO pg_client_encoding() AS 'UTF8';
CREATE MACRO pg_is_in_recovery() AS false;
CREATE MACRO pg_get_keywords() AS TABLE SELECT keyword_name AS word FROM duckdb_keywords();

CREATE MACRO quote_ident(given) AS
  CASE WHEN given ~ '^[a-z_][a-z0-9_]*$' AND NOT list_contains((SELECT list(keyword_name) FROM millrace_catalog.reserved_words), given::TEXT)
    THEN given::TEXT ELSE '"' || replace(given, '"', '""') || '"' END;
CREATE MACRO parse_ident(given) AS
  [CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END FOR part IN regexp_extract_all(given, '("[^"]*")+|[^. ]+')];
CREATE MACRO millrace_information._pg_expandarray(items) AS unnest(list_transform(items, lambda item, place: {x: item, n: place}));

CREATE MACRO format_type(id, digits) AS (
  SELECT sql_name || CASE WHEN digits > 4 AND type_id = 1700 THEN format('({},{})', (digits - 4) >> 16, (digits - 4) & 65535) ELSE '' END
    || CASE WHEN id = array_id THEN '[]' ELSE '' END
  FROM millrace_catalog.known_types WHERE id IN (type_id, array_id));

-- A value of regclass and its like is both a name and a number in PostgreSQL. Here a cast turns one into the other, unless a second cast
-- says which is wanted.
CREATE MACRO to_regclass(given) AS (
  SELECT min(relation_id)::UINTEGER FROM millrace_catalog.placed_relations
  WHERE lower(array_to_string(parse_ident(given)[-2:], '.'))
    IN (if(relation_is_visible, lower(relation_name), NULL), lower(relation_schema || '.' || relation_name)));
CREATE MACRO to_regtype(given) AS (
  SELECT min(if(given LIKE '%[]' OR given = '_' || short_name, array_id, type_id))::UINTEGER FROM millrace_catalog.known_types
  WHERE regexp_replace(lower(given), '^pg_catalog\.|^_|\(.*\)|\[]$', '', 'g') 
    IN (short_name, sql_name, map {'int4': 'int', 'numeric': 'decimal', 'float8': 'float'}[short_name]));
CREATE MACRO to_regnamespace(given) AS (SELECT map(list(nspname), list(oid::UINTEGER)) FROM millrace_catalog.pg_namespace_rows)[given];
CREATE MACRO regclass_id(given) AS coalesce(TRY_CAST(given AS UINTEGER), to_regclass(given::TEXT),
  CASE WHEN given IS NOT NULL THEN error('millrace UNKNOWN_TABLE: relation "' || given || '" does not exist') END);
CREATE MACRO regtype_id(given) AS coalesce(TRY_CAST(given AS UINTEGER), to_regtype(given::TEXT),
  CASE WHEN given IS NOT NULL THEN error('millrace UNKNOWN_SETTING: type "' || given || '" does not exist') END);
CREATE MACRO regnamespace_id(given) AS coalesce(TRY_CAST(given AS UINTEGER), to_regnamespace(given::TEXT),
  CASE WHEN given IS NOT NULL THEN error('millrace UNKNOWN_SETTING: schema "' || given || '" does not exist') END);
CREATE MACRO regclass_name(given) AS
  (SELECT map(list(relation_id::UINTEGER), list(if(relation_is_visible, '', quote_ident(relation_schema) || '.') || quote_ident(relation_name)))
    FROM millrace_catalog.placed_relations)[regclass_id(given)];
CREATE MACRO regtype_name(given) AS
  (SELECT map(list(type_id::UINTEGER) || list(array_id::UINTEGER) || [0::UINTEGER], list(sql_name) || list(sql_name || '[]') || ['-'])
    FROM millrace_catalog.known_types)[regtype_id(given)];
CREATE MACRO regnamespace_name(given) AS
  (SELECT map(list(oid::UINTEGER), list(nspname)) FROM millrace_catalog.pg_namespace_rows)[regnamespace_id(given)];
CREATE MACRO pg_settings_value(given, missing_ok := false) AS coalesce(
  (SELECT map(list(lower(name)), list(setting)) FROM millrace_catalog.pg_settings_rows)[lower(given::TEXT)],
  CASE WHEN given IS NOT NULL AND NOT missing_ok THEN error('millrace UNKNOWN_SETTING: there is no setting "' || given || '"') END);
CREATE MACRO as_regclass(given TEXT) AS regclass_id(given), (id BIGINT) AS regclass_name(id);
CREATE MACRO as_regtype(given TEXT) AS regtype_id(given), (id BIGINT) AS regtype_name(id);
CREATE MACRO as_regnamespace(given TEXT) AS regnamespace_id(given), (id BIGINT) AS regnamespace_name(id);

CREATE VIEW served_keys AS
SELECT table_id, served_schema, served_name, list(quote_ident(column_name) ORDER BY key_position) AS key_names
FROM served_tables JOIN served_columns USING (table_id) WHERE key_position > 0 GROUP BY ALL;
CREATE MACRO pg_get_constraintdef(id, pretty := false) AS
  (SELECT 'PRIMARY KEY (' || array_to_string(key_names, ', ') || ')' FROM millrace_catalog.served_keys WHERE table_id + 2 = id);
CREATE VIEW served_index_texts AS
SELECT *, format('CREATE INDEX {} ON {}.{} USING btree ({})', quote_ident(secondary_name), quote_ident(served_schema), quote_ident(served_name),
  array_to_string([term || if(term_options[n] = 0, '', ' DESC') FOR term, n IN term_texts], ', ')) AS secondary_sql
FROM served_indexes JOIN served_tables USING (table_id);
CREATE MACRO pg_get_indexdef(id, place := 0, pretty := false) AS (
  SELECT CASE WHEN place > 0 THEN key_names[place] ELSE format('CREATE UNIQUE INDEX {} ON {}.{} USING hash ({})',
    quote_ident(served_name || '_pkey'), quote_ident(served_schema), quote_ident(served_name), array_to_string(key_names, ', ')) END
  FROM millrace_catalog.served_keys WHERE table_id + 1 = id
  UNION ALL SELECT CASE WHEN place > 0 THEN term_texts[place] ELSE secondary_sql END FROM millrace_catalog.served_index_texts WHERE secondary_id = id);
CREATE VIEW pg_indexes_rows AS
SELECT served_schema AS schemaname, tablename, tablename || '_pkey' AS indexname, pg_get_indexdef(index_id) AS indexdef
FROM (SELECT served_schema, served_name AS tablename, table_id + 1 AS index_id FROM served_keys)
UNION ALL SELECT served_schema, served_name, secondary_name, secondary_sql FROM served_index_texts;

CREATE MACRO pg_get_viewdef(id, pretty := false) AS
  (SELECT map(list(table_id::UINTEGER), list(view_query)) FROM millrace_catalog.session_views)[regclass_id(id)];

-- The name of a type's function for binary input, by which Arrow's driver tells types apart.
CREATE MACRO receive_name(id) AS coalesce((
  SELECT map(list(type_id + 100000), list(short_name || if(short_name ~ 'date|time|interval|numeric|uuid|json', '_recv', 'recv')))
  FROM millrace_catalog.known_types)[id::INT], 'array_recv');

-- Privileges. A role is given by its name or its object id, and NULL stands for the current user.
CREATE MACRO holder_name(who) AS coalesce(
  (SELECT map(list(oid::TEXT), list(rolname)) FROM millrace_catalog.pg_roles_rows)[who::TEXT], who::TEXT, getvariable('session')::JSON ->> '$.privileges.user');
CREATE MACRO has_rights(held, wanted) AS list_has_any(held, string_split_regex(lower(trim(wanted)), '\s*,\s*'));
CREATE MACRO rights_of(who, object_name) AS coalesce(
  (SELECT map(list(holder || '/' || held_object), list(held_rights)) FROM millrace_catalog.session_rights)[holder_name(who) || '/' || object_name], []);
CREATE MACRO rights_on(who, relation) AS rights_of(who, (
  SELECT map(list(relation_id::UINTEGER), list(if(relation_schema = 'pg_catalog', '', project_name)))
  FROM millrace_catalog.known_relations LEFT JOIN millrace_catalog.served_tables ON table_id = relation_id)[regclass_id(relation)]);
CREATE MACRO has_table_privilege
  (relation, wanted) AS has_rights(rights_on(NULL, relation), wanted),
  (who, relation, wanted) AS has_rights(rights_on(who, relation), wanted);
CREATE MACRO has_any_column_privilege
  (relation, wanted) AS has_rights(rights_on(NULL, relation), wanted),
  (who, relation, wanted) AS has_rights(rights_on(who, relation), wanted);
CREATE MACRO has_column_privilege
  (relation, place, wanted) AS has_rights(rights_on(NULL, relation), wanted),
  (who, relation, place, wanted) AS has_rights(rights_on(who, relation), wanted);
CREATE MACRO has_schema_privilege
  (id, wanted) AS has_rights(rights_of(NULL, regnamespace_name(id) || '.'), wanted),
  (who, id, wanted) AS has_rights(rights_of(who, regnamespace_name(id) || '.'), wanted);
CREATE MACRO has_database_privilege
  (id, wanted) AS has_rights(['connect'], wanted),
  (who, id, wanted) AS has_rights(['connect'], wanted);
CREATE MACRO is_member(who, role_given) AS holder_name(who) = holder_name(role_given) OR coalesce(list_contains(
  (SELECT list(role_name || '/' || member_name) FROM (SELECT role_name, unnest(role_members) AS member_name FROM millrace_catalog.session_roles)),
  holder_name(role_given) || '/' || holder_name(who)), false);
CREATE MACRO pg_has_role(role_given, wanted) AS is_member(NULL, role_given), (who, role_given, wanted) AS is_member(who, role_given);

-- About what there is none of: locks, defaults, comments, sequences, statistics, stored functions, triggers, partitions, files.
CREATE MACRO pg_get_expr(tree, id, pretty := false) AS tree::TEXT;
CREATE MACRO obj_description(id, kind := '') AS NULL::TEXT;
CREATE MACRO shobj_description(id, kind) AS NULL::TEXT;
CREATE MACRO col_description(id, place) AS NULL::TEXT;
CREATE MACRO pg_get_ruledef(id, pretty := false) AS NULL::TEXT;
CREATE MACRO pg_get_triggerdef(id, pretty := false) AS NULL::TEXT;
CREATE MACRO pg_get_partkeydef(id) AS NULL::TEXT;
CREATE MACRO pg_get_partition_constraintdef(id) AS NULL::TEXT;
CREATE MACRO pg_get_statisticsobjdef_columns(id) AS NULL::TEXT;
CREATE MACRO pg_get_functiondef(id) AS NULL::TEXT;
CREATE MACRO pg_get_function_result(id) AS NULL::TEXT;
CREATE MACRO pg_get_function_arguments(id) AS NULL::TEXT;
CREATE MACRO pg_get_function_identity_arguments(id) AS NULL::TEXT;
CREATE MACRO pg_relation_is_publishable(id) AS false;
CREATE MACRO pg_partition_ancestors(id) AS TABLE SELECT 0 AS relid WHERE false;
CREATE MACRO pg_options_to_table(options) AS TABLE (SELECT '' AS option_name, '' AS option_value WHERE false);
CREATE MACRO pg_tablespace_location(id) AS '';
CREATE MACRO pg_stat_get_numscans(id) AS 0::BIGINT;
CREATE MACRO pg_table_size(id) AS NULL::BIGINT;
CREATE MACRO pg_indexes_size(id) AS NULL::BIGINT;
CREATE MACRO pg_relation_size(id, fork := '') AS NULL::BIGINT;
CREATE MACRO pg_total_relation_size(id) AS NULL::BIGINT;
CREATE MACRO pg_database_size(id) AS NULL::BIGINT;
CREATE MACRO pg_tablespace_size(id) AS NULL::BIGINT;
