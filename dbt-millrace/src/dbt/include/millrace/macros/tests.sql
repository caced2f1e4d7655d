{# dbt's own version needs a temporary table to learn the types. #}
{% materialization unit, adapter='millrace' %}
  {% set types, quoted, compared = {}, {}, [] %}
  {% for column in get_column_schema_from_query(sql) %}
    {% do types.update({column.name | lower: column.dtype}) %}
    {% do quoted.update({column.name | lower: column.quoted}) %}
  {% endfor %}
  {% set rows = config.get('expected_rows') %}
  {% for name in (rows[0] if rows else quoted) %}
    {% do compared.append(quoted[name | lower]) %}
  {% endfor %}
  {% call statement('main', fetch_result=true) %}
    {{ get_unit_test_sql(sql, config.get('expected_sql') or get_expected_sql(rows, types, quoted), compared) }}
  {% endcall %}
  {{ return({'relations': []}) }}
{% endmaterialization %}

{# A copy of the rows that a query has now, as store_failures needs. #}
{% macro millrace__create_table_as(temporary, relation, sql) %}
  {% if temporary %}
    {% do exceptions.raise_compiler_error("Millrace has no temporary tables. Use a view or a WITH query.") %}
  {% endif %}
  create table {{ relation.render() }} (
    {%- for column in get_column_schema_from_query(sql) %}
    {{ column.quoted }} {{ column.dtype }}{{ ',' if not loop.last }}
    {%- endfor %}
  );
  insert into {{ relation.render() }} select * from (
    {{ sql }}
  ) as copied
{% endmacro %}
