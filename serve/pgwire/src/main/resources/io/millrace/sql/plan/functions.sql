-- The functions of pg_catalog that only a client's query can call, one in each line. internal(…) calls the macro of the same name in
-- duck/functions.sql. A parameter of type anyelement takes an object's name or its id.
CREATE FUNCTION current_schemas(boolean) RETURNS text[] RETURN internal($1)
CREATE FUNCTION pg_table_is_visible(oid) RETURNS boolean RETURN internal($1)
CREATE FUNCTION parse_ident(text) RETURNS text[] RETURN internal($1)
CREATE FUNCTION format_type(oid, bigint) RETURNS text RETURN internal($1, $2)
CREATE FUNCTION to_regclass(text) RETURNS regclass RETURN internal($1)
CREATE FUNCTION to_regtype(text) RETURNS regtype RETURN internal($1)
CREATE FUNCTION to_regnamespace(text) RETURNS regnamespace RETURN internal($1)
CREATE FUNCTION pg_get_constraintdef(id oid, pretty boolean DEFAULT false) RETURNS text RETURN internal(id)
CREATE FUNCTION pg_get_indexdef(id oid, place bigint DEFAULT 0, pretty boolean DEFAULT false) RETURNS text RETURN internal(id, place)
CREATE FUNCTION pg_get_viewdef(id anyelement, pretty boolean DEFAULT false) RETURNS text RETURN internal(id)
CREATE FUNCTION pg_get_viewdef(id anyelement, width integer) RETURNS text RETURN internal(id)
CREATE FUNCTION has_table_privilege(anyelement, text) RETURNS boolean RETURN internal($1, $2)
CREATE FUNCTION has_table_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN internal($1, $2, $3)
CREATE FUNCTION has_any_column_privilege(anyelement, text) RETURNS boolean RETURN internal($1, $2)
CREATE FUNCTION has_any_column_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN internal($1, $2, $3)
CREATE FUNCTION has_schema_privilege(anyelement, text) RETURNS boolean RETURN internal($1, $2)
CREATE FUNCTION has_schema_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN internal($1, $2, $3)
CREATE FUNCTION has_database_privilege(anyelement, text) RETURNS boolean RETURN internal($1, $2)
CREATE FUNCTION has_database_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN internal($1, $2, $3)
CREATE FUNCTION pg_has_role(anyelement, text) RETURNS boolean RETURN internal($1, $2)
CREATE FUNCTION pg_has_role(anyelement, anycompatible, text) RETURNS boolean RETURN internal($1, $2, $3)
CREATE FUNCTION has_column_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN has_table_privilege($1, $3)
CREATE FUNCTION has_column_privilege(anyelement, anycompatible, anynonarray, text) RETURNS boolean RETURN has_table_privilege($1, $2, $4)

-- There is one owner, one encoding and one server, and all types and functions are in pg_catalog.
CREATE FUNCTION pg_get_userbyid(oid) RETURNS text RETURN 'millrace'
CREATE FUNCTION pg_encoding_to_char(integer) RETURNS text RETURN 'UTF8'
CREATE FUNCTION pg_client_encoding() RETURNS text RETURN 'UTF8'
CREATE FUNCTION pg_is_in_recovery() RETURNS boolean RETURN false
CREATE FUNCTION pg_type_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_function_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_collation_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_conversion_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_operator_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_opclass_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_opfamily_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_statistics_obj_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_ts_config_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_ts_dict_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_ts_parser_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_ts_template_is_visible(oid) RETURNS boolean RETURN true
CREATE FUNCTION pg_get_keywords() RETURNS TABLE (word text) LANGUAGE sql AS 'SELECT unnest(millrace_keywords())'
CREATE FUNCTION millrace_keywords() RETURNS text[] RETURN internal()
CREATE FUNCTION has_foreign_data_wrapper_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_foreign_data_wrapper_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true
CREATE FUNCTION has_function_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_function_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true
CREATE FUNCTION has_language_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_language_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true
CREATE FUNCTION has_sequence_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_sequence_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true
CREATE FUNCTION has_server_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_server_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true
CREATE FUNCTION has_tablespace_privilege(anyelement, text) RETURNS boolean RETURN true
CREATE FUNCTION has_tablespace_privilege(anyelement, anycompatible, text) RETURNS boolean RETURN true

-- About what there is none of: defaults, comments, statistics, stored functions, rules, triggers, partitions, options, files, temporary schemas.
CREATE FUNCTION pg_get_expr(tree text, id oid, pretty boolean DEFAULT false) RETURNS text RETURN tree
CREATE FUNCTION obj_description(id oid, kind text DEFAULT '') RETURNS text RETURN NULL
CREATE FUNCTION shobj_description(oid, text) RETURNS text RETURN NULL
CREATE FUNCTION col_description(oid, bigint) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_ruledef(id oid, pretty boolean DEFAULT false) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_triggerdef(id oid, pretty boolean DEFAULT false) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_partkeydef(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_partition_constraintdef(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_statisticsobjdef_columns(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_functiondef(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_function_result(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_function_arguments(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_get_function_identity_arguments(oid) RETURNS text RETURN NULL
CREATE FUNCTION pg_relation_is_publishable(anyelement) RETURNS boolean RETURN false
CREATE FUNCTION pg_tablespace_location(oid) RETURNS text RETURN ''
CREATE FUNCTION pg_stat_get_numscans(oid) RETURNS bigint RETURN 0
CREATE FUNCTION pg_table_size(anyelement) RETURNS bigint RETURN NULL
CREATE FUNCTION pg_indexes_size(anyelement) RETURNS bigint RETURN NULL
CREATE FUNCTION pg_total_relation_size(anyelement) RETURNS bigint RETURN NULL
CREATE FUNCTION pg_database_size(anyelement) RETURNS bigint RETURN NULL
CREATE FUNCTION pg_tablespace_size(anyelement) RETURNS bigint RETURN NULL
CREATE FUNCTION pg_relation_size(id anyelement, fork text DEFAULT '') RETURNS bigint RETURN NULL
CREATE FUNCTION pg_partition_ancestors(anyelement) RETURNS TABLE (relid oid) LANGUAGE sql AS 'SELECT 0::oid WHERE false'
CREATE FUNCTION pg_options_to_table(text[]) RETURNS TABLE (option_name text, option_value text) LANGUAGE sql AS 'SELECT NULL, NULL WHERE false'
CREATE FUNCTION pg_my_temp_schema() RETURNS oid RETURN 0
CREATE FUNCTION pg_is_other_temp_schema(oid) RETURNS boolean RETURN false

-- What is not known of the server and the connection.
CREATE FUNCTION pg_postmaster_start_time() RETURNS timestamptz RETURN NULL
CREATE FUNCTION pg_conf_load_time() RETURNS timestamptz RETURN NULL
CREATE FUNCTION inet_client_addr() RETURNS inet RETURN NULL
CREATE FUNCTION inet_client_port() RETURNS integer RETURN NULL
CREATE FUNCTION inet_server_addr() RETURNS inet RETURN NULL
CREATE FUNCTION inet_server_port() RETURNS integer RETURN NULL
