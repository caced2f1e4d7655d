"""What PythonClientsTest does with pandas and SQLAlchemy in the project of 'millrace init'."""
import decimal
import sys

import pandas
import sqlalchemy

url = sys.argv[1]
engine = sqlalchemy.create_engine(url.replace("postgresql:", "postgresql+psycopg:"))


def check(found, expected):
    assert found == expected, f"{found!r} is not {expected!r}"


# to_sql creates its table. Equal rows stay, and the key that tells them apart does not show.
frame = pandas.DataFrame({
    "City": ["Oslo", "Turku", "Turku"],
    "sold": [1, 2, 2],
    "share": [0.25, None, None],
    "open": [True, False, False],
    "at": pandas.to_datetime(["2026-01-31 09:30:00.123456"] * 3),
})
frame.to_sql("visits", engine, index=False)
pandas.testing.assert_frame_equal(pandas.read_sql_table("visits", engine), frame, check_dtype=False)
frame.to_sql("visits", engine, index=False, if_exists="append")
frame.to_sql("indexed", engine)
check(list(pandas.read_sql_table("indexed", engine, index_col="index").index), [0, 1, 2])

with engine.begin() as db:
    check(db.exec_driver_sql("UPDATE visits SET sold = sold + 1 WHERE NOT open").rowcount, 4)
    check(db.exec_driver_sql("DELETE FROM visits WHERE open RETURNING sold").all(), [(1,), (1,)])
    check(db.exec_driver_sql("SELECT sum(sold) FROM visits").scalar(), 12)
with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as db:
    db.exec_driver_sql("CREATE MATERIALIZED VIEW repeated AS SELECT * FROM visits")
    db.exec_driver_sql("CREATE VIEW cities AS SELECT \"City\", avg(sold) AS mean FROM visits GROUP BY 1")
    db.exec_driver_sql("SET millrace.read_your_writes = on")
    check(list(db.exec_driver_sql("TABLE repeated").keys()), list(frame.columns))
    check(db.exec_driver_sql("SELECT avg(sold), count(*) FROM repeated").one(), (decimal.Decimal(3), 4))
    check(type(db.exec_driver_sql("SELECT avg(sold) FROM visits").scalar()), decimal.Decimal)
    check(str(db.exec_driver_sql("SELECT round(mean / 2, 2) FROM cities WHERE mean > %s", (1,)).scalar()), "1.50")

# Reflection. A materialized view is also a table, for programs that list nothing else.
inspector = sqlalchemy.inspect(engine)
check(sorted(inspector.get_table_names()), ["indexed", "paid_orders", "repeated", "revenue", "visits"])
check(sorted(inspector.get_materialized_view_names()), ["paid_orders", "repeated", "revenue"])
check(inspector.get_view_names(), ["cities"])
metadata = sqlalchemy.MetaData()
metadata.reflect(engine, views=True)
check(
    [(column.name, str(column.type), column.primary_key) for column in metadata.tables["revenue"].c],
    [("country", "TEXT", True), ("orders", "BIGINT", False), ("revenue", "NUMERIC(38, 2)", False)],
)
check(list(metadata.tables["visits"].primary_key), [])
check(list(pandas.read_sql_table("revenue", engine).columns), ["country", "orders", "revenue"])
