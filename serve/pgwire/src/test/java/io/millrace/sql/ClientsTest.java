package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTables;
import io.millrace.testkit.Await;
import io.millrace.testkit.NodePackage;
import io.millrace.testkit.RequiredProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint as programs outside of Java see it. */
@Tag("programs")
class ClientsTest {
    private static final String PORT = "" + Shop.endpoint().port();
    private static final String URL = "postgresql://ann@127.0.0.1:" + PORT + "/millrace";

    @TempDir
    private Path folder;

    private String run(String... command) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(Map.of("HOME", folder.toString(), "LC_ALL", "C.UTF-8", "TERM", "xterm"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
            return Files.readString(output).strip();
        } finally {
            process.destroyForcibly();
        }
    }

    private static String psqlProgram() {
        return RequiredProgram.find("postgresql-client", "psql").toString();
    }

    private String psql(String script) throws Exception {
        return run(
                psqlProgram(),
                "-XAq",
                "-v",
                "ON_ERROR_STOP=1",
                "-f",
                Files.writeString(folder.resolve("script"), script).toString(),
                URL);
    }

    private String python(String module, String script) throws Exception {
        return run(
                RequiredProgram.findPython(module).toString(),
                "-c",
                "import " + module + "\nurl, port = '" + URL + "', " + PORT + "\n" + script);
    }

    @AfterAll
    static void closeEndpoint() {
        Shop.closeEndpoint();
    }

    @Test
    void psqlDescribes() throws Exception {
        assertThat(psql("\\dt\n\\d shop_customers"))
                .contains(
                        "public|shop_orders|table",
                        "id|integer||not null",
                        "credit|numeric(10,2)",
                        "PRIMARY KEY, hash (id)");
        assertThat(psql("\\d+ kinds\n\\dt+\n\\l\n\\dn\n\\di\n\\du\n\\df\n\\dx"))
                .contains("tags|text[]", "millrace|millrace|UTF8", "kinds_pkey|index");
    }

    @Test
    void psqlShowsPolicies() throws Exception {
        ServedTables tables = Shop.TABLES;
        RowPolicies before = tables.policies();
        tables.setPolicies(before.with(
                tables.find("shop_customers").orElseThrow().descriptor(),
                Stream.of(
                                "CREATE POLICY own ON t TO ann, authenticated USING (name = 'Ann') WITH CHECK (id > 0)",
                                "CREATE POLICY small ON t AS RESTRICTIVE FOR SELECT USING (id < 5)")
                        .map(sql -> PolicyStatement.parse(sql, 0).policy())
                        .toList()));
        try {
            assertThat(psql("\\a\n\\d shop_customers")).containsIgnoringWhitespaces("""
                            Policies:
                              POLICY "own" TO ann,authenticated USING (name = 'Ann') WITH CHECK (id > 0)
                              POLICY "small" AS RESTRICTIVE FOR SELECT USING (id < 5)""");
            assertThat(psql("""
                    \\t
                    SELECT * FROM pg_policies ORDER BY policyname;
                    SELECT relname FROM pg_class WHERE relrowsecurity;
                    SELECT tablename FROM pg_tables WHERE rowsecurity;""").lines())
                    .containsExactly(
                            "public|shop_customers|own|PERMISSIVE|{ann,authenticated}|ALL|name = 'Ann'|id > 0",
                            "public|shop_customers|small|RESTRICTIVE|{public}|SELECT|id < 5|",
                            "shop_customers",
                            "shop_customers");
        } finally {
            tables.setPolicies(before);
        }
    }

    @Test
    void psqlCopiesAndPrepares() throws Exception {
        assertThat(psql("""
                \\copy shop_customers (id, credit) TO STDOUT CSV HEADER
                PREPARE p (int) AS SELECT name FROM shop_customers WHERE id = $1;
                EXECUTE p (3 - 2);""").lines()).containsExactly("id,credit", "1,10.50", "2,", "name", "Ann", "(1 row)");
    }

    @Test
    void psqlCompletes() throws Exception {
        assertThat(python("pexpect", """
                psql = pexpect.spawn('%s', ['-X', '-P', 'pager=off', url], timeout=40)
                psql.expect('=> ')
                psql.sendline('SELECT name FROM shop_c\\tWHERE cre\\t> 1;')
                psql.expect('1 row|ERROR')
                print(psql.before)
                """.formatted(psqlProgram()))).contains("Ann");
    }

    @Test
    void node() throws Exception {
        assertThat(NodePackage.install("pg", "pg@8.23.1").run("""
                const db = new (require('pg').Client)(process.argv[1]);
                const show = async (...query) => console.log(JSON.stringify((await db.query(...query)).rows));
                db.connect().then(async () => {
                  await show('SELECT b, tz, tags, "homeAddress" FROM kinds WHERE k = $1', ['full']);
                  await show('SELECT count(*) FROM shop_orders WHERE id = ANY($1) AND customer = $2 LIMIT $3', [[1, 2, 3], 2, 5]);
                  await show('SELECT credit * $1 AS twice, $3 AS word FROM shop_customers WHERE credit > $2', [2, 10.499, "it's"]);
                  await show('SELECT * FROM shop_orders WHERE id = $1', ['x']).catch(error => console.log(error.code));
                  await show("SELECT INTERVAL '14 months 3 seconds' AS i");
                  await db.end();
                });""", URL).lines())
                .containsExactly(
                        "[{\"b\":true,\"tz\":\"2024-05-01T09:30:00.000Z\",\"tags\":[\"a,b\",null,\"NULL\",\"\\\"\"],\"homeAddress\":{\"zipCode\":7}}]",
                        "[{\"count\":\"2\"}]",
                        "[{\"twice\":\"21.00\",\"word\":\"it's\"}]",
                        "22P02",
                        "[{\"i\":{\"years\":1,\"months\":2,\"seconds\":3}}]");
    }

    @Test
    void psycopg2() throws Exception {
        assertThat(python("psycopg2", """
                db = psycopg2.connect(url)
                c = db.cursor()
                c.execute('SELECT n, bin, day, ts, tz, tags FROM kinds WHERE b')
                c.execute('SELECT k FROM kinds WHERE n = %s AND bin = %s AND day = %s AND ts = %s AND tz = %s AND tags = %s', c.fetchone())
                named = db.cursor('named')
                named.execute('SELECT id FROM shop_orders WHERE id < 5000')
                print(c.fetchall(), sum(id for id, in named))
                """)).isEqualTo("[('full',)] 12497500");
    }

    @Test
    void psycopg3ReadsBytesAsItReadsText() throws Exception {
        assertThat(python("psycopg", """
                import datetime
                db = psycopg.connect(url)
                query = 'SELECT *, %b AS span FROM kinds WHERE k = %s', [datetime.timedelta(-2, 3, 4), 'full']
                text, binary = db.execute(*query).fetchone(), db.execute(*query, binary=True).fetchone()
                print(text == binary or (text, binary), text[-1] == query[1][0])
                """)).isEqualTo("True True");
    }

    @Test
    void asyncpgWithAPoolAndArrays() throws Exception {
        assertThat(python("asyncpg", """
                import asyncio, datetime as dt, decimal, json, uuid
                values = dict(bool=True, int2=-1, int4=2, int8=2 ** 62, float4=1.5, float8=1e-7, numeric=decimal.Decimal('-1.50'),
                    text='a,"b', date=dt.date(1500, 1, 1), time=dt.time(1, 2, 3, 4000), interval=dt.timedelta(-2, 3),
                    timestamp=dt.datetime(2024, 3, 31, 2, 30), timestamptz=dt.datetime(2024, 3, 31, tzinfo=dt.timezone.utc),
                    uuid=uuid.UUID(int=5))
                async def init(db):
                    for name in 'json', 'jsonb':
                        await db.set_type_codec(name, encoder=json.dumps, decoder=json.loads, schema='pg_catalog')
                async def main():
                    async with asyncpg.create_pool(url, min_size=1, max_size=1, init=init) as pool:
                        await pool.execute("SET application_name = 'forgotten by the pool'")
                        print(repr(await pool.fetchval('SHOW application_name')))
                        arrays = [[value, None] for value in values.values()]
                        echo = ', '.join(f'${i + 1}::{name}[]' for i, name in enumerate(values))
                        row = list(await pool.fetchrow('SELECT ' + echo, *arrays))
                        print(row == arrays and await pool.fetchval('SELECT bool_or(bin = ANY($1)) FROM kinds', [b'\\0\\xff']) or row)
                        for ids in [3, 1], []:
                            print(await pool.fetchval('SELECT array_agg(id ORDER BY id) FROM shop_orders WHERE id = ANY($1)', ids))
                        print(*await pool.fetchrow('SELECT tags, "homeAddress" FROM kinds WHERE tags && $1', ['a,b']))
                        print(*await pool.fetchrow('SELECT $1, extract(year FROM $2::date), $3::jsonb', 'a', values['date'], {'b': 1}))
                        async with pool.acquire() as db, db.transaction(isolation='repeatable_read', readonly=True):
                            cursor = await db.cursor('SELECT id FROM shop_orders WHERE id > $1 ORDER BY id', 4)
                            print(await cursor.forward(10), [id for id, in await cursor.fetch(2)])
                asyncio.run(main())
                """).lines())
                .containsExactly(
                        "''",
                        "True",
                        "[1, 3]",
                        "None",
                        "['a,b', None, 'NULL', '\"'] {'zipCode': 7}",
                        "a 1500 {'b': 1}",
                        "10 [15, 16]");
    }

    @Test
    void sqlAlchemyReflects() throws Exception {
        assertThat(python("sqlalchemy", """
                engine = sqlalchemy.create_engine(url)
                t = sqlalchemy.Table('shop_customers', sqlalchemy.MetaData(), autoload_with=engine)
                print('kinds' in sqlalchemy.inspect(engine).get_table_names(), [(c.name, str(c.type), c.primary_key) for c in t.c])
                print(engine.connect().execute(t.select().where(t.c.name.like('A%'))).all())
                """).lines())
                .containsExactly(
                        "True [('id', 'INTEGER', True), ('name', 'TEXT', False), ('credit', 'NUMERIC(10, 2)', False)]",
                        "[(1, 'Ann', Decimal('10.50'))]");
    }

    @Test
    void odbc() throws Exception {
        assertThat(python("pyodbc", """
                c = pyodbc.connect(f'Driver=PostgreSQL Unicode;Server=127.0.0.1;Port={port};Database=millrace;Uid=ann').cursor()
                print([t.table_name for t in c.tables('shop%')], [t.column_name for t in c.columns('shop_customers')])
                print([t.column_name for t in c.primaryKeys('shop_orders')], [t.column_name for t in c.statistics('shop_orders')])
                print(c.execute('SELECT * FROM shop_customers WHERE credit > ? AND name = ?', 1, 'Ann').fetchall())
                """).lines())
                .containsExactly(
                        "['shop_customers', 'shop_orders'] ['id', 'name', 'credit']",
                        "['id'] ['id']",
                        "[(1, 'Ann', Decimal('10.50'))]");
    }
}
