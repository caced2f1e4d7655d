{# With what the default privileges give, so that a model with grants has only those. #}
{% macro millrace__get_show_grant_sql(relation) %}
  select grantee, privilege_type
  from information_schema.table_privileges
  where table_schema = {{ millrace_literal(relation.schema) }} and table_name = {{ millrace_literal(relation.identifier) }}
    and grantee <> 'millrace'
{% endmacro %}

{# These names come from the catalog, and can have capital letters or dots. #}
{% macro millrace__get_revoke_sql(relation, privilege, grantees) %}
  revoke {{ privilege }} on {{ relation.render() }} from
  {% for grantee in grantees -%}
    {{ 'public' if grantee == 'PUBLIC' else '"' ~ grantee | replace('"', '""') ~ '"' }}{{ ', ' if not loop.last }}
  {%- endfor %}
{% endmacro %}
