"""Translates a model's configuration, and reports what has no meaning here."""

from dbt_common.exceptions import CompilationError

MATERIALIZED = ("table", "incremental", "materialized_view")
CONNECTED = ("source", "sink")
MAINTAINED = "the model always equals its whole query"

WITHOUT_EFFECT = {
    "incremental_strategy": MAINTAINED,
    "incremental_predicates": MAINTAINED,
    "merge_update_columns": MAINTAINED,
    "merge_exclude_columns": MAINTAINED,
    "unlogged": "every table is durable",
}


def check(model, database):
    """Returns warnings, and raises for what would give other results than the model asks for."""
    config = model["config"]
    _refuse_unsupported(config)
    if model["database"] != database:
        raise CompilationError("A Millrace server has one database. Remove 'database', and use 'schema'.")
    reasons = {key: reason for key, reason in WITHOUT_EFFECT.items() if config.get(key)}
    kind = config["materialized"]
    if config.get("unique_key") and kind != "sink":
        reasons["unique_key"] = MAINTAINED + "; to keep one row for each key, use DISTINCT ON"
    if any((config.get("persist_docs") or {}).values()):
        reasons["persist_docs"] = "the catalog stores no comments"
    for key in ("on_schema_change", "on_configuration_change"):
        if config.get(key) in ("fail", "continue", "append_new_columns"):
            reasons[key] = "columns and indexes always follow the model"
    if config.get("indexes") and kind not in MATERIALIZED:
        reasons["indexes"] = "only materialized views have them"
    elif any(index.get("unique") or index.get("type") for index in config.get("indexes") or []):
        reasons["an index's unique or type"] = "every index is ordered, and allows duplicates"
    if any(part.get("constraints") for part in [model, *model["columns"].values()]):
        reasons["constraints"] = "use data tests"
    return [f"{model['name']}: {key} has no effect in Millrace: {reason}." for key, reason in reasons.items()]


def _refuse_unsupported(config):
    kind = config["materialized"]
    if config.get("sql_header"):
        raise CompilationError("A view outlives its session, so it cannot have a sql_header. Use a pre_hook.")
    if config.get("incremental_strategy") == "microbatch":
        raise CompilationError(f"Remove the strategy microbatch: in Millrace, {MAINTAINED}.")
    if kind in CONNECTED and not {"connector", "server"} & set(_options(config)):
        raise CompilationError(f"A {kind} needs meta={{'options': {{...}}}} with a 'connector' or a 'server'.")
    if kind not in MATERIALIZED + CONNECTED and _options(config):
        raise CompilationError(f"A {kind} has no options. Remove them, or use a materialized view.")


def _options(config):
    return dict((config.get("meta") or {}).get("options") or {})


def with_clause(config):
    options = _options(config)
    if options.get("connector") in ("kafka", "upsert-kafka"):
        options.setdefault("properties.bootstrap.servers", "${BROKER}")
    if config.get("indexes") and config["materialized"] in MATERIALIZED:
        if "indexes" in options or not all(isinstance(index.get("columns"), list) for index in config["indexes"]):
            raise CompilationError("Give the indexes once, as indexes=[{'columns': ['a', 'b']}].")
        options["indexes"] = "; ".join(", ".join(index["columns"]) for index in config["indexes"]).replace('"', "`")
    pairs = ", ".join(f"{_literal(key)} = {_literal(value)}" for key, value in sorted(options.items()))
    return f"with ({pairs})" if pairs else ""


def _literal(value):
    text = str(value).lower() if isinstance(value, bool) else str(value)
    return "'" + text.replace("'", "''") + "'"
