"""What PythonClientsTest does with Superset: through its API, it connects, lists tables, makes datasets, draws charts and uses SQL Lab."""
import os
import pathlib
import sys
import tempfile

import psycopg2

url = sys.argv[1]
with psycopg2.connect(url) as db, db.cursor() as cursor:
    db.autocommit = True
    cursor.execute("CREATE TABLE sales (id int PRIMARY KEY, city text, amount numeric(8, 2), paid boolean, at timestamp, day date)")
    cursor.execute("""INSERT INTO sales VALUES (1, 'Oslo', 10.5, true, '2026-01-31 09:30', '2026-01-31'),
        (2, 'Turku', 4, false, '2026-02-01 10:00', '2026-02-01'), (3, 'Oslo', 5, true, '2026-02-15 23:59', '2026-02-15')""")
    cursor.execute("CREATE MATERIALIZED VIEW totals AS SELECT city, sum(amount) AS total FROM sales GROUP BY city")

home = tempfile.TemporaryDirectory()
settings = pathlib.Path(home.name, "settings.py")
settings.write_text('SECRET_KEY = "only for this test"\nWTF_CSRF_ENABLED = False\nTALISMAN_ENABLED = False\n')
os.environ.update(SUPERSET_HOME=home.name, SUPERSET_CONFIG_PATH=str(settings))

from superset import db as metadata, security_manager
from superset.app import create_app

app = create_app()
with app.app_context():
    from flask_appbuilder import Model

    Model.metadata.create_all(metadata.engine)
    app.appbuilder.add_permissions(update_perms=True)
    security_manager.sync_role_definitions()
    security_manager.add_user("admin", "", "", "admin@example.org", security_manager.find_role("Admin"), "admin")
    metadata.session.commit()
client = app.test_client()
login = client.post("/api/v1/security/login", json={"username": "admin", "password": "admin", "provider": "db"})
client.environ_base["HTTP_AUTHORIZATION"] = "Bearer " + login.json["access_token"]


def call(path, body=None):
    response = client.get("/api/v1/" + path) if body is None else client.post("/api/v1/" + path, json=body)
    assert response.status_code in (200, 201), f"{path}: {response.status_code} {response.text}"
    return response.json


def check(found, expected):
    assert found == expected, f"{found!r} is not {expected!r}"


connection = {"database_name": "millrace", "sqlalchemy_uri": url}
call("database/test_connection/", connection)
database = call("database/", connection)["id"]
assert "public" in call(f"database/{database}/schemas/")["result"]
assert {"sales", "totals"} <= {table["value"] for table in call(f"database/{database}/tables/?q=(schema_name:public)")["result"]}
described = call(f"database/{database}/table_metadata/?name=sales&schema=public")
check([column["longType"] for column in described["columns"]], ["INTEGER", "TEXT", "NUMERIC(8, 2)", "BOOLEAN", "TIMESTAMP", "DATE"])


def dataset(name, **more):
    return call("dataset/", {"database": database, "schema": "public", "table_name": name, **more})["id"]


def chart(source, **query):
    result = call("chart/data", {"datasource": {"id": source, "type": "table"}, "queries": [query]})["result"][0]
    return [tuple(row.values()) for row in result["data"]]


def metric(aggregate, column):
    return {"expressionType": "SIMPLE", "aggregate": aggregate, "column": {"column_name": column}, "label": f"{aggregate}({column})"}


def axis(column, grain):
    return {"columnType": "BASE_AXIS", "expressionType": "SQL", "sqlExpression": column, "label": column, "timeGrain": grain}


sales = dataset("sales")
total = metric("SUM", "amount")
check(chart(sales, columns=["city"], metrics=[total, "count"], orderby=[[total, False]]), [("Oslo", 15.5, 2), ("Turku", 4, 1)])
check(chart(dataset("totals"), metrics=[metric("MAX", "total")]), [(15.5,)])
for column in "at", "day":
    february = {"col": column, "op": "TEMPORAL_RANGE", "val": "2026-02-01 : 2026-03-01"}
    check(chart(sales, columns=[axis(column, "P1M")], metrics=[total], filters=[february]), [(1769904000000, 9)])
for grain in call(f"dataset/{sales}")["result"]["time_grain_sqla"]:
    check(sum(count for _, count in chart(sales, columns=[axis("at", grain[0])], metrics=["count"])), 3)

# The largest series only, which joins a subquery.
check(
    sorted(row[1:] for row in chart(sales, columns=[axis("at", "P1M"), "city"], metrics=[total], series_columns=["city"], series_limit=1)),
    [("Oslo", 5), ("Oslo", 10.5)],
)
filters = [{"col": "city", "op": "ILIKE", "val": "o%"}, {"col": "paid", "op": "IS TRUE"}, {"col": "id", "op": "IN", "val": [1, 2]}]
check(chart(sales, metrics=[metric("COUNT_DISTINCT", "city"), metric("AVG", "amount")], filters=filters), [(1, 10.5)])
check(sorted(call(f"datasource/table/{sales}/column/city/values/")["result"]), ["Oslo", "Turku"])
check(chart(dataset("large", sql="SELECT city, amount * 2 AS twice FROM sales WHERE amount > 4"), metrics=[metric("SUM", "twice")]), [(31,)])
check(call("sqllab/execute/", {"database_id": database, "schema": "public", "sql": "SELECT city FROM totals ORDER BY total"})["data"],
      [{"city": "Turku"}, {"city": "Oslo"}])
