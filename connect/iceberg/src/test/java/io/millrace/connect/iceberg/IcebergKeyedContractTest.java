package io.millrace.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.testkit.KeyedSinkContract;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SqlRun;
import io.millrace.connect.testkit.StallingProxy;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.NativePipeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a warehouse folder; {@link IcebergCatalogsContractTest} has the other catalogs. */
@Tag("slow")
class IcebergKeyedContractTest extends KeyedSinkContract implements KillContract {
    @TempDir
    Path warehouse;

    @Override
    protected String connector() {
        return "iceberg";
    }

    Map<String, String> catalog() {
        return Map.of("catalog-type", "hadoop", "warehouse", warehouse.toString());
    }

    Table load() {
        return TestTables.load(warehouse);
    }

    @Override
    protected List<String> storedRows(Map<String, String> options) throws IOException {
        return TestTables.rows(load()).stream()
                .map(row -> row.replace('|', ' '))
                .toList();
    }

    @Override
    protected @Nullable Map<String, String> through(StallingProxy proxy) {
        return null;
    }

    @Override
    public Log createLog(Path folder) {
        return new Log(
                TestTables.define(catalog(), "n INT", "sink.commit-interval", "50 ms")
                        .options(),
                true,
                () -> TestTables.rows(load()));
    }

    /** The table asks for upserts by its own property. */
    @Override
    protected Map<String, String> create(String name) throws Exception {
        TableDefinition table = TestTables.define(
                catalog(),
                COLUMNS + " NOT NULL",
                "key",
                "a,b",
                "sink.commit-interval",
                "50 ms",
                "sink.maintenance",
                "false",
                "sink.after-rollback",
                "refill");
        new TestSink(table).close();
        return table.options();
    }

    @Override
    protected Map<String, String> escaping() {
        return Map.of();
    }

    @Override
    protected String refusedValue() {
        return "null";
    }

    @Override
    protected void loseRows(String name) {
        Table table = load();
        table.manageSnapshots()
                .rollbackTo(SnapshotUtil.oldestAncestor(table).snapshotId())
                .commit();
    }

    @Test
    void aRollbackWaitsForADecision() throws Exception {
        Map<String, String> options = new HashMap<>(create("t"));
        options.remove("sink.after-rollback");
        SqlRun run = copyTo(options);
        try (NativePipeline pipeline = start(run)) {
            send("k", "1", "1");
            awaitRows(pipeline, options, "k 1 1");
            send("k", "1", "2");
            awaitRows(pipeline, options, "k 1 2");
        }
        loseRows("t");

        assertThatThrownBy(() -> start(run)).hasMessageContaining("was rolled back");

        options.put("sink.after-rollback", "continue");
        try (NativePipeline pipeline = start(copyTo(options))) {
            send("k", "2", "3");
            awaitRows(pipeline, options, "k 1 1", "k 2 3");
        }
    }

    @Test
    void twoDeclarationsOfOneTableBothWrite() throws Exception {
        Map<String, String> options =
                TestTables.define(catalog(), "n INT", "catalog-table", "t").options();
        String table = " (n INT)" + SqlRun.with(options);
        SqlRun run = new SqlRun(
                "CREATE TABLE one_row (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '1'); CREATE TABLE a"
                        + table + "CREATE TABLE b" + table
                        + "INSERT INTO a SELECT 1 FROM one_row; INSERT INTO b SELECT 2 FROM one_row;");
        for (int start = 0; start < 2; start++) {
            try (NativePipeline pipeline = start(run)) {
                pipeline.await();
            }
            assertThat(storedRows(options)).containsExactly("1", "2");
        }
        assertThat(load().properties()).containsKeys("millrace.epoch.test/a", "millrace.epoch.test/b");
    }
}
