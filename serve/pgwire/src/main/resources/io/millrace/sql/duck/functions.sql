-- The functions that plan/functions.sql declares as internal. An argument is put into a macro as it is written, so the subqueries here read only
-- tables whose columns have names that no plan uses.
CREATE MACRO current_schemas(implicit) AS
  if(implicit, ['pg_catalog'], []) || coalesce((getvariable('session')::JSON -> 'searchPath')::TEXT[], ['public']);

-- A relation is visible if the search path finds it by its name alone.
CREATE VIEW placed_relations AS
SELECT *, list_position(current_schemas(true), relation_schema) AS relation_place,
  coalesce(relation_place = min(relation_place) OVER (PARTITION BY relation_name), false) AS relation_is_visible
FROM known_relations;
CREATE MACRO pg_table_is_visible(id) AS
  list_contains((SELECT list(relation_id::BIGINT) FROM millrace_catalog.placed_relations WHERE relation_is_visible), id::BIGINT);
CREATE MACRO millrace_keywords() AS (SELECT list(keyword_name) FROM duckdb_keywords());

CREATE MACRO quote_ident(given) AS
  CASE WHEN given ~ '^[a-z_][a-z0-9_]*$' AND NOT list_contains((SELECT list(keyword_name) FROM millrace_catalog.reserved_words), given::TEXT)
    THEN given::TEXT ELSE '"' || replace(given, '"', '""') || '"' END;
CREATE MACRO parse_ident(given) AS
  [CASE WHEN part[1] = '"' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END FOR part IN regexp_extract_all(given, '("[^"]*")+|[^. ]+')];

CREATE MACRO format_type(id, digits) AS (
  SELECT sql_name || CASE WHEN digits > 4 AND type_id = 1700 THEN format('({},{})', (digits - 4) >> 16, (digits - 4) & 65535) ELSE '' END
    || CASE WHEN id = array_id THEN '[]' ELSE '' END
  FROM millrace_catalog.known_types WHERE id IN (type_id, array_id));

-- NAME_id and NAME_name convert a value of regclass and its like from and to text.
CREATE MACRO to_regclass(given) AS (
  SELECT min(relation_id)::UINTEGER FROM millrace_catalog.placed_relations
  WHERE lower(array_to_string(parse_ident(given)[-2:], '.'))
    IN (if(relation_is_visible, lower(relation_name), NULL), lower(relation_schema || '.' || relation_name)));
CREATE MACRO to_regtype(given) AS (
  SELECT min(if(given LIKE '%[]' OR given = '_' || short_name, array_id, type_id))::UINTEGER FROM millrace_catalog.known_types
  WHERE regexp_replace(lower(given), '^"?pg_catalog"?\.|"|^_|\(.*\)|\[]$', '', 'g') 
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

CREATE VIEW served_keys AS
SELECT table_id, served_schema, served_name, list(quote_ident(column_name) ORDER BY key_position) AS key_names
FROM served_tables JOIN served_columns USING (table_id) WHERE key_position > 0 GROUP BY ALL;
CREATE MACRO pg_get_constraintdef(id) AS
  (SELECT 'PRIMARY KEY (' || array_to_string(key_names, ', ') || ')' FROM millrace_catalog.served_keys WHERE table_id + 2 = id);
CREATE VIEW served_index_texts AS
SELECT *, format('CREATE INDEX {} ON {}.{} USING btree ({})', quote_ident(secondary_name), quote_ident(served_schema), quote_ident(served_name),
  array_to_string([term || if(term_options[n] = 0, '', ' DESC') FOR term, n IN term_texts], ', ')) AS secondary_sql
FROM served_indexes JOIN served_tables USING (table_id);
CREATE MACRO pg_get_indexdef(id, place) AS (
  SELECT CASE WHEN place > 0 THEN key_names[place] ELSE format('CREATE UNIQUE INDEX {} ON {}.{} USING hash ({})',
    quote_ident(served_name || '_pkey'), quote_ident(served_schema), quote_ident(served_name), array_to_string(key_names, ', ')) END
  FROM millrace_catalog.served_keys WHERE table_id + 1 = id
  UNION ALL SELECT CASE WHEN place > 0 THEN term_texts[place] ELSE secondary_sql END FROM millrace_catalog.served_index_texts WHERE secondary_id = id);
CREATE VIEW pg_indexes_rows AS
SELECT served_schema AS schemaname, tablename, tablename || '_pkey' AS indexname, pg_get_indexdef(index_id, 0) AS indexdef
FROM (SELECT served_schema, served_name AS tablename, table_id + 1 AS index_id FROM served_keys)
UNION ALL SELECT served_schema, served_name, secondary_name, secondary_sql FROM served_index_texts;

CREATE MACRO pg_get_viewdef(id) AS
  (SELECT map(list(table_id::UINTEGER), list(view_query)) FROM millrace_catalog.session_views)[regclass_id(id)];

CREATE MACRO regproc_id(given) AS coalesce(TRY_CAST(given AS UINTEGER),
  (SELECT map(list(proname), list(oid)) FROM millrace_catalog.pg_proc_rows)[regexp_replace(given, '^pg_catalog\.|\(.*', '', 'g')], 1);
CREATE MACRO regproc_name(id) AS (SELECT map(list(oid::BIGINT) || [0], list(proname) || ['-']) FROM millrace_catalog.pg_proc_rows)[id];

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
