package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.Connector;
import io.millrace.connect.LookupCaches;
import io.millrace.connect.TableOptions;
import io.millrace.connect.flink.ConnectorTableFactory;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Lookups;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.connector.source.lookup.cache.LookupCache;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connector that can only look rows up serves joins on both engines, with nothing but its classes and two lines in its jar. */
@Tag("slow")
class LookupConnectorTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"NONE", "PARTIAL"})
    void rowsAreLookedUp(String cache) throws Exception {
        String script = CommandRun.file(folder, "capitals.sql", """
                CREATE TABLE numbers (n INT, seen AS PROCTIME()) WITH ('connector' = 'datagen',
                  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '3');
                CREATE TABLE capitals (name STRING, id INT) WITH ('connector' = 'capitals', 'lookup.cache' = '%s',
                  'lookup.partial-cache.max-rows' = '10');
                CREATE TABLE found (n INT, name STRING) WITH ('connector' = 'print');
                INSERT INTO found SELECT n, name FROM numbers LEFT JOIN capitals FOR SYSTEM_TIME AS OF numbers.seen ON id = n;
                """.formatted(cache));
        CommandRun run = CommandRun.of("run", script);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines().map(line -> line.replaceFirst("^\\d+> ", "")))
                .containsExactlyInAnyOrder("+I[1, Helsinki]", "+I[2, Oslo]", "+I[3, null]");
    }

    public static final class Capitals implements Connector {
        private static final Map<Integer, String> NAMES = Map.of(1, "Helsinki", 2, "Oslo");

        @Override
        public String identifier() {
            return "capitals";
        }

        @Override
        public boolean isOnlyLookedUp() {
            return true;
        }

        @Override
        public Lookups createLookups(LookupRequest request) {
            TableOptions options = new TableOptions(request.table());
            LookupCache cache = LookupCaches.read(options);
            options.checkAllRead();
            return new Lookups(Table::new, cache);
        }

        private static final class Table implements LookupTable {
            @Override
            public List<Collection<RowData>> find(List<RowData> keys) {
                return keys.stream().map(key -> rows(key.getInt(0))).toList();
            }

            private static Collection<RowData> rows(int id) {
                String name = NAMES.get(id);
                return name == null ? List.of() : List.of(GenericRowData.of(StringData.fromString(name), id));
            }

            @Override
            public void close() {}
        }
    }

    public static final class Factory extends ConnectorTableFactory {
        public Factory() {
            super(Capitals.class, Capitals::new);
        }
    }
}
