package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientDdlTest {
    private static ClientDdl read(String text, SqlDialect dialect) {
        return ClientDdl.of(ClientText.read(text, dialect));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE TABLE t (a INT) WITH ('connector' = 'filesystem')                                | cannot have this option
            CREATE TABLE t (a INT) WITH ('connector' = 'datagen', 'connector' = 'filesystem')       | is given twice
            CREATE TABLE t (a INT) WITH ('connector' = 'datagen' 'x')                               | is not expected here
            CREATE TABLE t (a INT) WITH ('properties.bootstrap.servers' = 'other:9092')             | cannot have this option
            CREATE TABLE t (a INT) WITH ('properties.bootstrap.servers' = '#{BROKER}')              | cannot have this option
            CREATE TABLE t (a INT) WITH ('connector' = 'datagen') LIKE u                            | is not supported in a table
            CREATE TABLE t (a INT) WITH ('topic' = '${env:HOME}')                                   | Variables and secrets
            CREATE VIEW v AS SELECT '${BROKER}'                                                     | Variables and secrets
            CREATE VIEW v AS SELECT * FROM t /*+ OPTIONS('path' = 'a') */                           | Hints
            CREATE VIEW v AS SELECT * FROM t, (SELECT 1 FROM u JOIN 'a.csv' ON TRUE) AS x           | cannot read files
            CREATE VIEW v AS SELECT 1; DROP VIEW w                                                  | is not one CREATE
            CREATE TEMPORARY VIEW v AS SELECT 1                                                     | is not one CREATE
            CREATE OR REPLACE VIEW IF NOT EXISTS v AS SELECT 1                                      | contradicts
            CREATE FUNCTION f AS 'java.lang.Runtime'                                                | list of parameters
            CREATE VIEW s.a$b AS SELECT 1                                                           | ASCII letters
            """)
    void refusesInBothDialects(String text, String reason) {
        for (SqlDialect dialect : SqlDialect.values()) {
            assertThatThrownBy(() -> read(text, dialect))
                    .isInstanceOf(SqlError.class)
                    .hasMessageContaining(reason);
        }
    }

    @Test
    void aDefinitionKeepsTheBrokersVariableAndLosesItsCondition() {
        String rest = "t (a INT) WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}')";

        ClientDdl ddl = read("create table if not exists public." + rest + ";", SqlDialect.POSTGRES);

        assertThat(ddl.definition()).isEqualTo("CREATE TABLE " + rest);
        assertThat(ddl.isConditional()).isTrue();
    }
}
