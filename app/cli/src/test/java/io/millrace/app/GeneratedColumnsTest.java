package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A generated column reads the value that a query reads, however the event spells it. */
@Tag("slow")
class GeneratedColumnsTest {
    private static final String ID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres |
            postgres | , WATERMARK FOR at AS at
            flink    | , WATERMARK FOR at AS at
            """)
    void aUuidIsCanonical(String dialect, @Nullable String watermark, @TempDir Path folder) throws Exception {
        String events = CommandRun.file(
                folder,
                "events.json",
                "{\"id\": \"" + ID.toUpperCase(Locale.ROOT) + "\", \"at\": \"2027-01-01 00:00:00\"}");
        String script = """
                CREATE TABLE events (id uuid, at timestamp(3), spelled AS id::text || '', copied AS id, known AS id = '%s' %s)
                WITH (connector = 'filesystem', path = '%s', format = 'json');
                SET 'table.sql-dialect' = '%s';
                SELECT spelled, copied, known FROM events;
                """.formatted(ID, Objects.toString(watermark, ""), events, dialect);

        assertThat(CommandRun.succeed("sql", "--local", "--dialect=postgres", "--format=csv", script)
                        .lines())
                .containsExactly("spelled,copied,known", ID + "," + ID + ",TRUE");
    }
}
