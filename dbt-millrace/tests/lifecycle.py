"""Changes the project of docs/guides/dbt.md step by step, with the real dbt.

DbtTest provides the server, follows the guide, and runs this in the project's folder: lifecycle.py SQL_URL HTTP_URL TEST_CLASS
"""

import json
import sys
import time
import unittest
import urllib.request
from contextlib import closing
from pathlib import Path
from textwrap import dedent

import psycopg2
from dbt.cli.main import dbtRunner

SQL_URL, HTTP_URL = sys.argv[1:3]
TABLE = "{{ config(materialized='table') }}\n"


def sql(statement):
    with closing(psycopg2.connect(SQL_URL)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute("set millrace.read_your_writes = on")
        cursor.execute(statement)
        return sorted(cursor.fetchall()) if cursor.description else None


def send(topic, **event):
    url = f"{HTTP_URL.rstrip('/')}/api/topics/{topic}"
    request = urllib.request.Request(url, json.dumps(event).encode(), {"Content-Type": "application/json"})
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()


def write(path, text):
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_text(dedent(text), encoding="utf-8")


def edit(path, old, new):
    text = Path(path).read_text(encoding="utf-8")
    assert old in text, text
    write(path, text.replace(old, new))


class DbtCase(unittest.TestCase):
    def dbt(self, command, *arguments, fails=()):
        """Returns the log. Exactly the named nodes must fail."""
        log = []
        runner = dbtRunner(callbacks=[lambda event: event.info.level == "debug" or log.append(event.info.msg)])
        outcome = runner.invoke([*command.split(), *arguments, "--log-level=none"])
        text = "\n".join(log)
        self.assertIsNone(outcome.exception, text)
        failed = [each.node.name for each in outcome.result if each.status in ("error", "fail", "runtime error")]
        self.assertCountEqual(fails, failed, text)
        return text

    def assert_rows(self, relation, *rows):
        self.assertEqual(list(rows), sql(f"select * from {relation}"))

    def await_rows(self, sink, *rows):
        deadline = time.monotonic() + 30
        while sql(f"select * from {sink}") != list(rows) and time.monotonic() < deadline:
            time.sleep(0.2)
        self.assert_rows(sink, *rows)


class Basics(DbtCase):
    def test_the_guide(self):
        send("orders", id=1, country="NO", amount=20, status="paid")
        send("returns", country="NO", amount=3)
        self.assert_rows("dev.sales", ("NO", 20))
        self.assert_rows("dev.returns", ("NO", 3))
        self.await_rows("dev.sales_feed", ("NO", 20))
        catalog = json.loads(Path("target/catalog.json").read_text())
        self.assertEqual("numeric(10,2)", catalog["sources"]["source.shop.shop.orders"]["columns"]["amount"]["type"])
        self.assertEqual("MATERIALIZED VIEW", catalog["nodes"]["model.shop.sales"]["metadata"]["type"])
        self.assertEqual(["country", "total"], list(catalog["nodes"]["model.shop.sales_feed"]["columns"]))

        edit("models/sales.sql", "sum(amount)", "sum(2 * amount)")
        self.dbt("run --target prod -s sales")
        self.assert_rows("prod.sales", ("NO", 40))
        self.assert_rows("dev.sales", ("NO", 20))
        self.dbt("run -s sales+")
        self.await_rows("dev.sales_feed", ("NO", 40))

    def test_history(self):
        """The source cannot give its events twice, so only state has them."""
        write("models/refunds_in.sql", "select * from public.refunds where amount > 0")
        write(
            "models/refunded.sql",
            """{{ config(materialized='incremental', unique_key='country') }}
            select country, sum(amount) as total from {{ ref('refunds_in') }}
            {% if is_incremental() %} where false {% endif %} group by country -- a comment at the end""",
        )
        run = "run -s +refunded"
        self.assertIn("unique_key has no effect", self.dbt(run))
        send("refunds", country="NO", amount=5)
        self.assert_rows("dev.refunded", ("NO", 5))
        self.dbt(run)
        self.assert_rows("dev.refunded", ("NO", 5))

        edit("models/refunded.sql", "as total", "as total, sum(amount) * 2 as twice")
        self.dbt(run)
        self.assert_rows("dev.refunded", ("NO", 5, 10))

        edit("models/refunds_in.sql", "> 0", "> 10")
        self.assertRegex(self.dbt(run, fails=["refunded"]), "(?s)would be lost.*--full-refresh.*keep-state")
        self.dbt("run -s refunds_in --full-refresh", fails=["refunds_in"])
        send("refunds", country="NO", amount=1)
        self.assert_rows("dev.refunded", ("NO", 6, 12))
        self.dbt(run, "--vars", "{millrace_on_change: keep-state}")
        send("refunds", country="NO", amount=1)
        send("refunds", country="NO", amount=20)
        self.assert_rows("dev.refunded", ("NO", 26, 52))

        edit("models/refunds_in.sql", "> 10", "> 30")
        self.dbt(run, "--full-refresh")
        send("refunds", country="SE", amount=40)
        self.assert_rows("dev.refunded", ("SE", 40, 80))

    def test_seeds_and_their_readers(self):
        write("seeds/rates.csv", 'code,rate\n"a,""é",1\nb,\nb,3000000000\n')
        write("models/rated.sql", "select code, rate from {{ ref('rates') }}")
        write("models/best.sql", TABLE + "select code, max(rate) from {{ ref('rated') }} group by code")
        write("tests/high.sql", "{{ config(store_failures=true) }} select * from {{ ref('best') }} where max > 9")
        self.dbt("build -s rates+", fails=["high"])
        self.assert_rows("dev.best", ('a,"é', 1), ("b", 3000000000))
        self.assert_rows("dev_dbt_test__audit.high", ("b", 3000000000))
        self.assertIn("UNCHANGED", self.dbt("seed -s rates"))

        write("seeds/rates.csv", "code,price\nb,2.5\n")
        self.assertIn("a reader would fail", self.dbt("seed -s rates", fails=["rates"]))
        edit("models/rated.sql", "rate ", "price ")
        edit("models/best.sql", "(rate)", "(price)")
        self.dbt("build -s rates+")
        self.assert_rows("dev.best", ("b", 2.5))


class Details(DbtCase):
    def test_grants(self):
        def readers():
            return sql(
                "select grantee from information_schema.table_privileges"
                " where table_name = 'shared' and privilege_type = 'SELECT' and grantee <> 'millrace'"
            )

        write("seeds/shares.csv", "n\n1\n")
        config = "{{ config(materialized='table', grants={'select': ['ann', '\"Bob\"']}) }}"
        write("models/shared.sql", config + " select sum(n) from {{ ref('shares') }}")
        self.assertNotIn("no effect", self.dbt("build -s +shared"))
        self.assertEqual([("Bob",), ("ann",)], readers())
        edit("models/shared.sql", "'\"Bob\"'", "'carl'")
        self.dbt("run -s shared --full-refresh")
        self.assertEqual([("ann",), ("carl",)], readers())

    def test_layers(self):
        write("seeds/parts.csv", "kind,n\na,1\na,2\n")
        write("models/counted.sql", "select kind, sum(n) as n from {{ ref('parts') }} group by kind")
        write("models/between.sql", "{{ config(materialized='ephemeral') }} select * from {{ ref('counted') }}")
        write("models/most.sql", TABLE + "select max(n) from {{ ref('between') }}")
        steps = [
            [],
            [("counted", "select", TABLE + "select")],
            [("counted", "as n", "as m"), ("most", "(n)", "(m)")],
            [("counted", "by kind", "by kind, n > 0"), ("counted", "kind, sum", "kind, n > 0 as positive, sum")],
            [("counted", TABLE, "")],
            [("counted", "select", TABLE + "select")],
        ]
        for number, edits in enumerate(steps, 1):
            for model, old, new in edits:
                edit(f"models/{model}.sql", old, new)
            write("seeds/parts.csv", f"kind,n\na,1\na,{number}\n")
            self.dbt("build -s parts+")
            self.assert_rows("dev.most", (1 + number,))
            is_table = TABLE in Path("models/counted.sql").read_text()
            self.assertEqual(is_table, ("counted",) in sql("select matviewname from pg_matviews"))
        write("seeds/parts.csv", "kind,n\na,1.5\n")
        self.dbt("seed -s parts", fails=["parts"])
        self.assert_rows("dev.most", (1 + len(steps),))
        self.dbt("build -s parts+ --full-refresh")
        self.assert_rows("dev.most", (1.5,))
        self.assertIn("would replace", self.dbt("run -s most --empty", fails=["most"]))

    def test_state_survives_a_renamed_column_and_an_undone_edit(self):
        write("models/sums.sql", TABLE + "select country, sum(amount) as a from public.tips where amount > 0 group by 1")
        write("models/overall.sql", TABLE + "select sum(a) from {{ ref('sums') }}")
        self.dbt("run -s sums+")
        send("tips", country="NO", amount=5)
        self.assert_rows("dev.overall", (5,))
        edit("models/sums.sql", "as a ", "as b ")
        self.assertIn("a reader would fail", self.dbt("run -s sums", fails=["sums"]))
        edit("models/overall.sql", "(a)", "(b)")
        self.dbt("run -s sums+")
        edit("models/sums.sql", "> 0", "> 1")
        edit("models/sums.sql", "'table'", "'table', full_refresh=false")
        self.dbt("run -s sums+ --full-refresh", fails=["sums"])
        edit("models/sums.sql", "> 1", "> 0")
        self.dbt("run -s sums+ --full-refresh")
        send("tips", country="NO", amount=1)
        self.assert_rows("dev.overall", (6,))

    def test_streams_without_a_key(self):
        write("models/kept.sql", TABLE + "select * from {{ ref('returns') }} where country = 'FI' and amount > 0")
        write("models/kept_total.sql", TABLE + "select sum(amount) from {{ ref('kept') }}")
        write("tests/total.sql", "select * from {{ ref('kept_total') }} where sum is distinct from 11")
        send("returns", country="FI", amount=1, fee=3)
        send("returns", country="FI", amount=10, fee=4)
        self.dbt("build -s returns+")
        edit("models/kept.sql", "> 0", "> 5")
        edit("tests/total.sql", "11", "10")
        self.dbt("build -s returns+")
        for model in ("returns", "kept", "kept_total"):
            edit(f"models/{model}.sql", "amount", "fee")
        edit("models/kept.sql", "> 5", "> 1")
        edit("tests/total.sql", "10", "7")
        self.dbt("build -s returns+")

    def test_macros_contracts_and_unit_tests(self):
        write("macros/m.sql", "{% macro default__m() %}1{% endmacro %}{% macro postgres__m() %}2{% endmacro %}")
        write(
            "models/moments.sql",
            "select timestamp '2022-12-31 23:59:59' as a, timestamp '2023-01-01 00:00:01' as b, array[1] as c",
        )
        write(
            "models/spans.sql",
            TABLE
            + """select {% for unit in ['year', 'quarter', 'month', 'week', 'day', 'hour', 'second', 'millisecond'] %}
              {{ datediff('a', 'b', unit) }} as {{ unit }}s, {% endfor %}
              {{ last_day('b', 'quarter') }}::text as ends, {{ listagg("'x'", "','", 'order by a', 1) }} as listed
            from {{ ref('moments') }} group by a, b""",
        )
        write("models/next_year.sql", "select extract(year from a)::int + {{ adapter.dispatch('m')() }} as y from {{ ref('moments') }}")
        write(
            "models/next_year.yml",
            """
            models:
              - name: next_year
                config: {materialized: table, contract: {enforced: true}, indexes: [{columns: [y]}], post_hook: select 1}
                columns: [{name: y, data_type: int}]
            unit_tests:
              - name: adds
                model: next_year
                given: [{input: ref('moments'), rows: [{a: '2000-01-01'}]}]
                expect: {rows: [{y: 2002}]}
            """,
        )
        self.dbt("build -s moments+")
        self.assert_rows("dev.spans", (1, 1, 1, 1, 1, 1, 2, 2000, "2023-03-31", "x"))
        edit("models/next_year.yml", "2002", "2001")
        self.dbt("test -s next_year", fails=["adds"])
        edit("models/next_year.yml", "type: int", "type: text")
        self.assertIn("data type mismatch", self.dbt("run -s next_year", fails=["next_year"]))

    def test_a_package_for_postgres_with_several_threads(self):
        """As packages do, each model reads the columns of its input from the catalog, while other models are being created."""
        write("macros/staged.sql", """
            {% macro staged(input) %}
              select {% for column in adapter.get_columns_in_relation(input) %}{{ column.name }}, {% endfor %}
              '{{ target.type }}' as target from {{ input }}
            {% endmacro %}""")
        for n in range(4):
            write(f"models/raw_{n}.sql", f"select {n} as id, 'x' as name")
            write(f"models/staged_{n}.sql", "{{ config(materialized='table' if target.type == 'postgres' else 'view') }}"
                  + "{{ staged(ref('raw_%d')) }}" % n)
        self.dbt("run -s +staged_0")
        self.assert_rows("dev.staged_0", (0, "x", "millrace"))
        edit("profiles.yml", "schema: dev,", "schema: packaged, target_type: postgres,")
        try:
            self.dbt("run -s", *(f"+staged_{n}" for n in range(4)))
        finally:
            edit("profiles.yml", "schema: packaged, target_type: postgres,", "schema: dev,")
        for n in range(4):
            self.assert_rows(f"packaged.staged_{n}", (n, "x", "postgres"))
        self.assertEqual([(4,)], sql("select count(*) from pg_matviews where schemaname = 'packaged'"))

    def test_sinks_reach_only_what_is_open_to_clients(self):
        kafka = {"connector": "kafka", "topic": "t", "format": "json"}
        sinks = {
            "allowed": ({"server": "opened", "topic": "allowed"}, "OK created"),
            "closed": ({"server": "closed", "topic": "t"}, "--ddl-servers closed"),
            "overriding": ({"server": "opened", "topic": "t", "format": "csv"}, "sets the option format"),
            "internal": ({**kafka, "topic": "millrace.served.x"}, "internal topic"),
            "file": ({"connector": "filesystem", "path": "out", "format": "json"}, "cannot have this option"),
            "unconnected": ({}, "A sink needs"),
        }
        for name, (options, _) in sinks.items():
            config = f"materialized='sink', tags='sinks', meta={dict(options=options)}"
            write(f"models/{name}.sql", "{{ config(" + config + ") }} select id from public.orders where id = 7")
        log = self.dbt("run -s tag:sinks", fails=list(sinks)[1:])
        for _, message in sinks.values():
            self.assertIn(message, log)
        send("orders", id=7)
        self.await_rows("dev.allowed", (7,))
        self.dbt("run -s allowed --full-refresh")
        self.assert_rows("dev.allowed", (7,))
        sql("drop table dev.allowed")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:], verbosity=2)
