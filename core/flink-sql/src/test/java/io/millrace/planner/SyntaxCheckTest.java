package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A typo that hides a pipeline's INSERT or CREATE TABLE AS must not pass for a file of definitions. */
class SyntaxCheckTest {
    private static final String SOURCE = "CREATE TABLE flights (origin STRING) WITH ('connector' = 'datagen');\n";

    @TempDir
    private Path cache;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABEL counts AS SELECT origin FROM flights",
                "CREATE TABLE counts SELECT origin FROM flights",
                "CREATE TABLE counts A S SELECT origin FROM flights",
                "CREATE MATERIALIZED VEIW counts AS SELECT origin FROM flights",
                "CREATE MATERIALIZED TABLE counts SELECT origin FROM flights",
                "CREATE TABLE copy (origin STRING) WITH ('connector' = 'print') INSERT INTO copy SELECT * FROM flights",
                "CREATE VIEW v AS SELECT * FROM flights INSERT INTO copy SELECT * FROM v",
                "SET 'table.local-time-zone' = 'UTC' INSERT INTO copy SELECT * FROM flights",
                "CREATE TABLE copy (origin STRING",
                "CREATE"
            })
    void aTypoIsAnErrorAtItsLineEveryTime(String statement) {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> check(SOURCE + statement))
                    .isInstanceOf(SqlError.class)
                    .hasMessageStartingWith("test:2:");
        }
    }

    @Test
    void definitionsMayUseNamesFromOtherFiles() {
        assertThatCode(() -> check(SOURCE + """
                SET 'table.local-time-zone' = 'UTC';
                CREATE VIEW late AS SELECT * FROM defined_elsewhere;
                CREATE TABLE copy WITH ('connector' = 'print') LIKE defined_elsewhere;
                CREATE TEMPORARY FUNCTION f AS 'com.example.Missing';
                SELECT * FROM late;
                """)).doesNotThrowAnyException();
        assertThat(cache).isNotEmptyDirectory();
    }

    private void check(String sql) {
        Planner.checkSyntax(Script.of("test", sql), PlannerOptions.defaults().withCacheDirectory(cache));
    }
}
