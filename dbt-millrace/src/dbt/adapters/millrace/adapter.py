"""What dbt and the macros call."""

from dataclasses import dataclass, field

from dbt.adapters.base import BaseRelation, ConstraintSupport, available
from dbt.adapters.base.relation import Policy
from dbt.adapters.millrace import configs
from dbt.adapters.millrace.connections import MillraceConnectionManager
from dbt.adapters.millrace.seeds import Seed
from dbt.adapters.sql import SQLAdapter
from dbt_common.contracts.constraints import ConstraintType


@dataclass(frozen=True, eq=False, repr=False)
class MillraceRelation(BaseRelation):
    """A server has one database, so names leave it out."""

    include_policy: Policy = field(default_factory=lambda: Policy(database=False))


class MillraceAdapter(SQLAdapter):
    ConnectionManager = MillraceConnectionManager
    Relation = MillraceRelation
    CONSTRAINT_SUPPORT = dict.fromkeys(ConstraintType, ConstraintSupport.NOT_SUPPORTED)

    @classmethod
    def date_function(cls):
        return "now()"

    @classmethod
    def convert_integer_type(cls, agate_table, col_idx):
        values = agate_table.columns[col_idx].values_without_nulls()
        largest = max(map(abs, values), default=0)
        return "integer" if largest < 2**31 else "bigint" if largest < 2**63 else "numeric(38, 0)"

    @classmethod
    def convert_number_type(cls, agate_table, col_idx):
        usual = super().convert_number_type(agate_table, col_idx)
        return cls.convert_integer_type(agate_table, col_idx) if usual == "integer" else usual

    @available.parse_list
    def get_column_schema_from_query(self, sql):
        _, cursor = self.connections.add_select_query(sql)
        columns = cursor.description
        (types,) = self.connections.rows("select " + ", ".join(f"format_type({c.type_code}, null)" for c in columns))
        return [self.Column(column.name, name) for column, name in zip(columns, types)]

    @available.parse_none
    def begin_redefinition(self, model, nodes, selected, on_change):
        """Tells the server which relations this command replaces: a reader need not fit its input until its own turn."""
        replaced = [model] + [nodes[key] for key in selected if nodes.get(key, {}).get("relation_name")]
        names = ",".join(f"{node['schema']}.{node['alias']}" for node in replaced)
        self.add_query("set millrace.redefining = %s; set millrace.on_change = %s", bindings=(names, on_change))

    @available.parse_list
    def check_config(self, model):
        return configs.check(model, self.config.credentials.database)

    @available
    def with_clause(self, model):
        return configs.with_clause(model["config"])

    @available.parse_none
    def load_seed(self, relation, exists, table, config, full_refresh):
        return Seed(self, relation, table, config).load(exists, full_refresh)
