"""Declares Python functions for Millrace. See docs/reference/python.md."""

import inspect

__all__ = ["function"]


def function(*parameters, returns=None, arrays=None, strict=False):
    """Makes a function callable from SQL, and returns it unchanged.

    parameters, returns: Python types or names of PostgreSQL's types. The default is the type hints.
        For a table function, `returns` can be a dict of column names and types.
    arrays: "numpy" or "arrow" to get one array for each parameter, instead of one call for each row.
    strict: skip the rows that have a NULL argument.
    """
    if len(parameters) == 1 and inspect.isfunction(inspect.unwrap(parameters[0])):
        return function()(parameters[0])
    if arrays not in (None, "numpy", "arrow"):
        raise ValueError(f'arrays must be "numpy" or "arrow", not {arrays!r}')

    def declare(target):
        target.__millrace__ = dict(parameters=parameters, returns=returns, arrays=arrays, strict=strict)
        return target

    return declare
