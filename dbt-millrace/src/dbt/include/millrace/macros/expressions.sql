{# dbt's cross-database macros, where their defaults are not PostgreSQL's dialect. #}

{% macro millrace__current_timestamp() -%}
  now()
{%- endmacro %}

{% macro millrace__current_timestamp_in_utc_backcompat() -%}
  timezone('UTC', now())
{%- endmacro %}

{% macro millrace__any_value(expression) -%}
  min({{ expression }})
{%- endmacro %}

{% macro millrace__array_construct(inputs, data_type) -%}
  array[{{ inputs | join(', ') }}]{{ '' if inputs else '::' ~ data_type ~ '[]' }}
{%- endmacro %}

{% macro millrace__dateadd(datepart, interval, from_date_or_timestamp) -%}
  (({{ from_date_or_timestamp }}) + ({{ interval }}) * interval '{{ '3 months' if datepart | lower == 'quarter' else '1 ' ~ datepart }}')
{%- endmacro %}

{# The number of boundaries between the two. #}
{% macro millrace__datediff(first_date, second_date, datepart) -%}
  ({{ millrace_period_number(second_date, datepart | lower) }} - {{ millrace_period_number(first_date, datepart | lower) }})
{%- endmacro %}

{% macro millrace_period_number(moment, unit) -%}
  {%- set months = {'year': 12, 'quarter': 3, 'month': 1} -%}
  {%- set days = {'week': 7, 'day': 1} -%}
  {%- set seconds = {'hour': '/ 3600', 'minute': '/ 60', 'second': '', 'millisecond': '* 1000', 'microsecond': '* 1000000'} -%}
  {%- if unit in months -%}
    (extract(year from ({{ moment }})::date) * 12 + extract(month from ({{ moment }})::date) - 1)::int / {{ months[unit] }}
  {%- elif unit in days -%}
    {#- Weeks begin on Sunday, and the year 1 on a Monday. -#}
    (({{ moment }})::date - date '0001-01-01' + 1) / {{ days[unit] }}
  {%- elif unit in seconds -%}
    floor(extract(epoch from ({{ moment }})::timestamp) {{ seconds[unit] }})::bigint
  {%- else -%}
    {%- do exceptions.raise_compiler_error("datediff has no unit '" ~ unit ~ "'. Use one from microsecond to year.") -%}
  {%- endif -%}
{%- endmacro %}

{% macro millrace__listagg(measure, delimiter_text, order_by_clause, limit_num) -%}
  {%- set order = order_by_clause or '' -%}
  {%- if limit_num -%}
    array_to_string((array_agg({{ measure }} {{ order }}))[1:{{ limit_num }}], {{ delimiter_text }})
  {%- else -%}
    string_agg({{ measure }}, {{ delimiter_text }} {{ order }})
  {%- endif -%}
{%- endmacro %}
