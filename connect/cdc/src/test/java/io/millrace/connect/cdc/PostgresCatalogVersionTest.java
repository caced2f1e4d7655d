package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.sql.DriverManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class PostgresCatalogVersionTest {
    private static final String CHANGES = """
        CREATE SCHEMA s
        CREATE TABLE s.u (id int)
        ALTER TABLE t ADD COLUMN note text
        ALTER TABLE t ALTER note TYPE varchar(9)
        ALTER TABLE t ALTER note SET DEFAULT 'x'
        ALTER TABLE t RENAME note TO remark
        ALTER TABLE t REPLICA IDENTITY FULL
        CREATE UNIQUE INDEX ON t (remark)
        CREATE VIEW v AS SELECT id FROM t
        CREATE OR REPLACE VIEW v AS SELECT id FROM t WHERE id > 0
        ALTER VIEW v SET (security_barrier = true)
        CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'
        CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 2'
        CREATE TYPE mood AS ENUM ('good')
        ALTER TYPE mood RENAME VALUE 'good' TO 'fine'
        CREATE ROLE reader
        CREATE ROLE staff
        ALTER ROLE reader BYPASSRLS
        ALTER ROLE reader SET search_path = s
        GRANT staff TO reader
        REVOKE staff FROM reader
        GRANT SELECT (id) ON t TO reader
        GRANT SELECT ON v TO reader
        REVOKE SELECT ON v FROM reader
        REVOKE CONNECT ON DATABASE postgres FROM PUBLIC
        REVOKE USAGE ON SCHEMA public FROM PUBLIC
        ALTER TABLE t ENABLE ROW LEVEL SECURITY
        CREATE POLICY own ON t USING (id = 1)
        ALTER POLICY own ON t USING (id = 2)
        CREATE PUBLICATION p FOR TABLE t
        ALTER PUBLICATION p SET (publish = 'insert')
        ALTER PUBLICATION p DROP TABLE t
        TRUNCATE t
        DROP TABLE s.u""";

    @Test
    void changesWithDefinitionsAndRightsButNotWithRows() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("autovacuum=off", "wal_level=logical")) {
            postgres.execute(
                    "CREATE TABLE t (id int PRIMARY KEY); CREATE USER plain; GRANT CONNECT ON DATABASE postgres TO plain");
            try (CatalogConnection connection =
                    new CatalogConnection(DriverManager.getConnection(postgres.jdbcUrl(), "plain", "any"))) {
                String before = ofCatalogs(connection);
                postgres.execute("INSERT INTO t VALUES (1)");
                assertThat(ofCatalogs(connection)).isEqualTo(before);
                for (String change : CHANGES.lines().toList()) {
                    postgres.execute(change);
                    String after = ofCatalogs(connection);
                    assertThat(after).as(change).isNotEqualTo(before);
                    before = after;
                }
            }
        }
    }

    /** Without the part that follows the clock. */
    private static String ofCatalogs(CatalogConnection connection) throws Exception {
        return PostgresCatalogVersion.read(connection).split(" ", 2)[1];
    }
}
