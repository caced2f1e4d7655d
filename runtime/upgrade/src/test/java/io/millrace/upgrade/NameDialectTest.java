package io.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.ProjectUpgrade;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NameDialectTest {
    private final NameDialect migration = new NameDialect();

    @Test
    void removesTheSettingsThatInitWroteWithTheirComments() {
        String written = """
                # All SQL of this project is in PostgreSQL's dialect: its files, its tests and 'millrace sql'.
                dialect: postgres
                # Clients get jsonb, uuid and the other types of PostgreSQL as what they are, and not as text.
                client-types: postgres
                # Ours.
                strict-dialect: true""";

        assertThat(migration.withoutRetiredSettings(written).lines().skip(1))
                .containsExactly("dialect: postgres", "# Ours.");
    }

    @Test
    void withoutPlansOnlyAProjectWithJsonColumnsIsInDoubt() {
        String table = "CREATE TABLE t (id int, doc jsonb) WITH (format = 'json')";
        assertThat(NameDialect.mayHaveJsonStrings("dialect: postgres", table)).isTrue();
        assertThat(NameDialect.mayHaveJsonStrings("client-types: postgres", table))
                .isFalse();
        assertThat(NameDialect.mayHaveJsonStrings("", table.replace("jsonb", "text")))
                .isFalse();
        assertThat(migration.of(new ProjectUpgrade(Path.of(""), null, 5, null, null, null)))
                .isEmpty();
    }

    @Test
    void removesTheOptionsThatInitWroteButNotARefusalOfThem() {
        String server =
                "CREATE SERVER s WITH (\r\n  connector = 'postgres-cdc',\r\n%s  scan.infinity = 'false',\r\n  password = ''\r\n);";

        assertThat(NameDialect.withoutRetiredOptions(server.formatted("  scan.collations = 'true',\r\n")))
                .isEqualTo(server.formatted(""));
    }
}
