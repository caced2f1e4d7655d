{% macro millrace__list_schemas(database) %}
  {{ return(run_query('select nspname from pg_namespace')) }}
{% endmacro %}

{% macro millrace__check_schema_exists(information_schema, schema) %}
  {{ return(run_query('select count(*) from pg_namespace where nspname = ' ~ millrace_literal(schema))) }}
{% endmacro %}

{% macro millrace__list_relations_without_caching(schema_relation) %}
  {% set query %}
    select {{ millrace_literal(schema_relation.database) }}, c.relname, n.nspname,
      case c.relkind when 'r' then 'table' when 'v' then 'view' when 'm' then 'materialized_view' else 'external' end
    from {{ millrace_relations() }}
    where n.nspname = {{ millrace_literal(schema_relation.schema) }}
  {% endset %}
  {{ return(run_query(query)) }}
{% endmacro %}

{% macro millrace__get_columns_in_relation(relation) %}
  {% set query %}
    select column_name, case when data_type = 'ARRAY' then substr(udt_name, 2) || '[]' else data_type end,
      character_maximum_length, numeric_precision, numeric_scale
    from information_schema.columns
    where table_schema = {{ millrace_literal(relation.schema) }} and table_name = {{ millrace_literal(relation.identifier) }}
    order by ordinal_position
  {% endset %}
  {{ return(sql_convert_columns_in_relation(run_query(query))) }}
{% endmacro %}

{% macro millrace__get_catalog(information_schema, schemas) %}
  {% set query %}
    select {{ millrace_literal(information_schema.database) }} as table_database, n.nspname as table_schema, c.relname as table_name,
      case c.relkind when 'r' then 'BASE TABLE' when 'v' then 'VIEW' when 'm' then 'MATERIALIZED VIEW' else 'FOREIGN' end as table_type,
      null::text as table_comment, null::text as table_owner, a.attname as column_name, a.attnum as column_index,
      format_type(a.atttypid, a.atttypmod) as column_type, null::text as column_comment
    from {{ millrace_relations() }} join pg_attribute a on a.attrelid = c.oid and a.attnum > 0
    where lower(n.nspname) in ({% for schema in schemas %}{{ millrace_literal(schema | lower) }}{{ ', ' if not loop.last }}{% endfor %})
    order by table_schema, table_name, column_index
  {% endset %}
  {{ return(run_query(query)) }}
{% endmacro %}

{% macro millrace__get_drop_sql(relation) %}
  drop {{ 'materialized view' if relation.is_materialized_view else 'view' if relation.is_view else 'table' }}
  if exists {{ relation.render() }}
{% endmacro %}

{% macro millrace__rename_relation(from_relation, to_relation) %}
  {% do run_query('alter table ' ~ from_relation.render() ~ ' rename to ' ~ adapter.quote(to_relation.identifier)) %}
{% endmacro %}

{% macro millrace_relations() -%}
  pg_class c join pg_namespace n on n.oid = c.relnamespace and c.relkind in ('r', 'v', 'm', 'f')
{%- endmacro %}

{% macro millrace_literal(text) -%}
  '{{ text | replace("'", "''") }}'
{%- endmacro %}
