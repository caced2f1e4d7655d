package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which tables a statement in a binary log may have changed. */
class UnreadChangeTest {
    private static Set<String> tables(String statement) {
        return UnreadChange.ofStatement("shop", statement).tables();
    }

    @Test
    void anInsertChangesOnlyItsTarget() {
        assertThat(tables("REPLACE INTO `percona`.`checksums` (db, crc) SELECT 'shop', COUNT(*) FROM `shop`.`t`"))
                .containsExactly("percona.checksums");
        assertThat(tables("SET STATEMENT max_statement_time=60 FOR /* app */ insert ignore t(id) VALUES (1)"))
                .containsExactly("shop.t");
    }

    @Test
    void anUpdateOrDeleteMayChangeEachTableThatItJoins() {
        assertThat(tables("UPDATE a, other.b SET a.n = 1 WHERE c")).containsExactlyInAnyOrder("shop.a", "other.b");
        assertThat(tables("UPDATE (SELECT id FROM a WHERE n) x JOIN b USING (id) SET n = 1"))
                .contains("shop.b");
        assertThat(tables("DELETE x.* FROM t x WHERE id = 1")).contains("shop.t");
        assertThat(tables("WITH x AS (SELECT 1) UPDATE t SET n = 1")).contains("shop.t");
    }

    @Test
    void someStatementsMayChangeAnyTable() {
        assertThat(List.of("SELECT `shop`.`bump`()", "XA ROLLBACK X'61',X'',1", "UPDATE `order items` SET n = 1"))
                .allMatch(statement -> tables(statement) == null);
    }

    @Test
    void otherStatementsWriteNoRows() {
        assertThat(List.of("BEGIN", "XA COMMIT X'61'", "CREATE TRIGGER x AFTER INSERT ON t FOR EACH ROW DELETE FROM u"))
                .allMatch(statement -> UnreadChange.ofStatement("shop", statement) == null);
    }
}
