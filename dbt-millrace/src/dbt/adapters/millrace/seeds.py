"""Loads a seed into an editable table, while the views that read it keep running."""

import io
from collections import Counter
from decimal import Decimal

from dbt.adapters.millrace.connections import HAS_DEPENDENTS, LOG, ServerError


class Seed:
    def __init__(self, adapter, relation, table, config):
        self.connections = adapter.connections
        self.relation = relation.render()
        self.table = table
        self.types = {}
        self.declared = set()
        for position, heading in enumerate(table.column_names):
            name = _quoted(heading.lower() if config.get("quote_columns") is False else heading)
            declared = config["column_types"].get(heading)
            self.types[name] = declared or adapter.convert_type(table, position)
            if declared:
                self.declared.add(name)

    def load(self, exists, full_refresh):
        """Returns whether the rows have changed."""
        if exists and not (full_refresh and self._drop_unless_read()):
            self._alter(self.types if full_refresh else self.declared)
        else:
            columns = ", ".join(f"{name} {kind}" for name, kind in self.types.items())
            self._run(f"create table {self.relation} ({columns})")
        return self._replace_rows()

    def _drop_unless_read(self):
        try:
            self._run(f"drop table {self.relation}")
            return True
        except ServerError as error:
            if error.sqlstate != HAS_DEPENDENTS:
                raise
            return False

    def _alter(self, retyped):
        old = self._columns()
        actions = [f"add column {name} {kind}" for name, kind in self.types.items() if name not in old]
        actions += [f"drop column {name}" for name in old if name not in self.types]
        actions += [
            f"alter column {name} type {self.types[name]} using {name}::{self.types[name]}"
            for name in old
            if name in retyped
        ]
        if actions:
            self._run(f"alter table {self.relation} {', '.join(actions)}")
        if self._columns() != list(self.types):
            LOG.warning("{} keeps the order of its columns, which differs from that of its file.", self.relation)

    def _columns(self):
        return [_quoted(column.name) for column in self._run(f"select * from {self.relation} limit 0").description]

    def _replace_rows(self):
        """In one commit, and in none if the rows are the same, as the server has converted them."""
        copy = f"copy {self.relation} ({', '.join(self.types)}) from stdin (format csv)"
        lines = "".join(",".join(map(_field, row)) + "\n" for row in self.table.rows)
        changed = False
        cursor = self._run("begin")
        try:
            self._run(f"lock table {self.relation}")
            before = self._rows()
            self._run(f"delete from {self.relation}")
            with self.connections.exception_handler(copy):
                cursor.copy_expert(copy, io.StringIO(lines))
            changed = before != self._rows() if before else bool(lines)
        finally:
            self._run("commit" if changed else "rollback")
        return changed

    def _rows(self):
        return Counter(map(repr, self.connections.rows(f"select * from {self.relation}")))

    def _run(self, sql):
        return self.connections.add_query(sql)[1]


def _quoted(text):
    return '"' + text.replace('"', '""') + '"'


def _field(value):
    if isinstance(value, Decimal):
        return str(int(value)) if value.is_finite() and value == int(value) else format(value, "f")
    return "" if value is None else _quoted(str(value))
