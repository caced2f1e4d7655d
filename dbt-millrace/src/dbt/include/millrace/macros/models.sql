{# Each model is one CREATE OR REPLACE, which the server takes as an edit. Nothing is dropped or swapped, so state stays. #}

{% materialization view, adapter='millrace' %}
  {{ return(millrace_define_query('view')) }}
{% endmaterialization %}

{% materialization materialized_view, adapter='millrace' %}
  {{ return(millrace_define_query('materialized_view')) }}
{% endmaterialization %}

{% materialization table, adapter='millrace' %}
  {{ return(millrace_define_query('materialized_view')) }}
{% endmaterialization %}

{# is_incremental() is false, since the relation is not a table. #}
{% materialization incremental, adapter='millrace' %}
  {{ return(millrace_define_query('materialized_view')) }}
{% endmaterialization %}

{% materialization source, adapter='millrace' %}
  {{ return(millrace_define('external', '(\n' ~ sql | trim ~ '\n) ' ~ adapter.with_clause(model))) }}
{% endmaterialization %}

{% materialization sink, adapter='millrace' %}
  {% set key = config.get('unique_key') or [] %}
  {% set columns = key if key is string else key | join(', ') %}
  {{ return(millrace_define_query('external', '(primary key (' ~ columns ~ ')) ' if key else '')) }}
{% endmaterialization %}

{% materialization snapshot, adapter='millrace' %}
  {% do exceptions.raise_compiler_error(
      "Millrace has no dbt snapshots. To keep every change of a model, use a sink with the format debezium-json.") %}
{% endmaterialization %}

{% materialization seed, adapter='millrace' %}
  {% set existing = load_cached_relation(this) %}
  {% if existing and not existing.is_table %}
    {% do exceptions.raise_compiler_error(this.render() ~ " is not an editable table. Drop it, or rename the seed.") %}
  {% endif %}
  {% set table = load_agate_table() %}
  {% do store_result('agate_table', response='OK', agate_table=table) %}
  {% do millrace_prepare() %}
  {% set changed = adapter.load_seed(this, existing is not none, table, model.config, should_full_refresh()) %}
  {% set code = 'INSERT' if changed else 'UNCHANGED' %}
  {% set count = table.rows | length %}
  {% do store_raw_result('main', message=code ~ ' ' ~ count, code=code, rows_affected=count if changed else 0) %}
  {{ return(millrace_finish('table')) }}
{% endmaterialization %}

{% macro millrace_define_query(type, key='') %}
  {{ return(millrace_define(type, key ~ adapter.with_clause(model) ~ ' as\n' ~ sql | trim)) }}
{% endmacro %}

{% macro millrace_define(type, definition) %}
  {% set is_partial = invocation_args_dict.get('empty') or invocation_args_dict.get('sample') %}
  {% if is_partial and load_cached_relation(this) and not should_full_refresh() %}
    {% do exceptions.raise_compiler_error(
        "--empty and --sample would replace the running " ~ this.render() ~ ". Use another target, or add --full-refresh.") %}
  {% endif %}
  {% do millrace_prepare() %}
  {% set has_contract = config.get('contract').enforced %}
  {% set is_source = config.get('materialized') == 'source' %}
  {% if has_contract and not is_source %}
    {% do get_assert_columns_equivalent(sql) %}
  {% endif %}
  {% call statement('main') -%}
    create or replace {{ 'table' if type == 'external' else type | replace('_', ' ') }} {{ this.render() }} {{ definition | trim }}
  {%- endcall %}
  {% if has_contract and is_source %}
    {% do get_assert_columns_equivalent('select * from ' ~ this.render()) %}
  {% endif %}
  {{ return(millrace_finish(type)) }}
{% endmacro %}

{% macro millrace_prepare() %}
  {% for warning in adapter.check_config(model) %}
    {% do exceptions.warn(warning) %}
  {% endfor %}
  {% set on_change = var('millrace_on_change', 'wait') %}
  {% if on_change not in ['wait', 'keep-state'] %}
    {% do exceptions.raise_compiler_error("millrace_on_change is 'wait' or 'keep-state'. To rebuild, use --full-refresh.") %}
  {% endif %}
  {% do adapter.begin_redefinition(model, graph.nodes, selected_resources, 'rebuild' if should_full_refresh() else on_change) %}
  {% do run_hooks(pre_hooks, inside_transaction=false) %}
  {% do run_hooks(pre_hooks) %}
{% endmacro %}

{% macro millrace_finish(type) %}
  {# A replaced model keeps its privileges, and a new one has the project's defaults, so there can always be some to revoke. #}
  {% do apply_grants(this, config.get('grants'), should_revoke=true) %}
  {% do run_hooks(post_hooks) %}
  {% do run_hooks(post_hooks, inside_transaction=false) %}
  {{ return({'relations': [this.incorporate(type=type)]}) }}
{% endmacro %}
