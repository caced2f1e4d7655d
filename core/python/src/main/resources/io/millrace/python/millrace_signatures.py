"""Derives the SQL signature of a function from its decorator and its type hints."""

import collections.abc
import dataclasses
import datetime
import decimal
import inspect
import types
import typing
import uuid

SQL_TYPES = {
    bool: "boolean",
    int: "bigint",
    float: "double precision",
    str: "text",
    bytes: "bytea",
    decimal.Decimal: "numeric",
    datetime.date: "date",
    datetime.time: "time",
    datetime.datetime: "timestamptz",
    uuid.UUID: "uuid",
    dict: "jsonb",
}
ITERATORS = (collections.abc.Iterator, collections.abc.Iterable, collections.abc.Generator)
UNIONS = (typing.Union, getattr(types, "UnionType", typing.Union))


class DefinitionError(Exception):
    def __init__(self, message, hint):
        super().__init__(message)
        self.hint = hint


def options_of(function):
    return getattr(function, "__millrace__", {})


def signature_of(function):
    options = options_of(function)
    names = [
        each.name
        for each in inspect.signature(function).parameters.values()
        if each.kind in (each.POSITIONAL_ONLY, each.POSITIONAL_OR_KEYWORD)
    ]

    def hint(name):
        return typing.get_type_hints(function).get(name)

    if options.get("parameters"):
        parameters = [sql_type(each, f"parameter {i + 1}") for i, each in enumerate(options["parameters"])]
    else:
        parameters = [sql_type(hint(name), f"parameter '{name}'") for name in names]
    result = options.get("returns") or hint("return")
    if typing.get_origin(result) in ITERATORS:
        result = next(iter(typing.get_args(result)), None)
    elif not isinstance(result, dict) and not inspect.isgeneratorfunction(inspect.unwrap(function)):
        return {"parameters": parameters, "result": sql_type(result, "the result")}
    if dataclasses.is_dataclass(result) or hasattr(result, "_fields") or hasattr(result, "__total__"):
        result = typing.get_type_hints(result)
    if not isinstance(result, dict):
        return {"parameters": parameters, "setOf": sql_type(result, "the result")}
    columns = {name: sql_type(each, f"column '{name}'") for name, each in result.items()}
    return {"parameters": parameters, "columns": columns}


def sql_type(hint, what):
    if isinstance(hint, str):
        return hint
    origin = typing.get_origin(hint) or hint
    arguments = [each for each in typing.get_args(hint) if each is not type(None)]
    if origin in UNIONS and len(arguments) == 1:
        return sql_type(arguments[0], what)
    if origin is list and len(arguments) == 1:
        return sql_type(arguments[0], what) + "[]"
    if isinstance(origin, type) and origin in SQL_TYPES:
        return SQL_TYPES[origin]
    raise DefinitionError(
        f"{what} has no type" if hint is None else f"{what} has the type {hint}, which SQL lacks",
        'Add a type hint such as int, float or str, or name the types: @function("integer", returns="text").',
    )


def check_callable(function, parameter_count):
    if inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function):
        raise DefinitionError("async def is not supported", "Call asyncio.run in an ordinary function.")
    if options_of(function).get("arrays") and parameter_count == 0:
        raise DefinitionError("a function over arrays needs a parameter", "Remove the option arrays.")
    try:
        inspect.signature(function).bind(*range(parameter_count))
    except TypeError as error:
        raise DefinitionError(
            f"it cannot take {parameter_count} arguments: {error}", "Declare one type for each parameter."
        ) from None
