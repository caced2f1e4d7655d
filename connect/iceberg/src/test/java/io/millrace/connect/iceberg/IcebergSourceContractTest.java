package io.millrace.connect.iceberg;

import io.millrace.connect.testkit.SourceContract;
import io.millrace.testkit.TestRow;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class IcebergSourceContractTest extends SourceContract {
    @TempDir
    private Path folder;

    @Override
    protected String connector() {
        return "iceberg";
    }

    @Override
    protected Map<String, String> create(String name) {
        return TestTables.define(
                        folder, "sent BIGINT", "catalog-table", "t", "streaming", "true", "monitor-interval", "100 ms")
                .options();
    }

    @Override
    protected void append(String name, List<List<Event>> events) throws Exception {
        try (TestSink sink = new TestSink(
                TestTables.define(
                        folder,
                        "part INT, sent BIGINT, amount BIGINT",
                        "partitions",
                        "part",
                        "sink.maintenance",
                        "false"),
                64 << 20,
                Set.of(RowKind.INSERT))) {
            sink.commit(IntStream.range(0, events.size())
                    .boxed()
                    .flatMap(part ->
                            events.get(part).stream().map(event -> TestRow.row(part, event.sent(), event.amount())))
                    .toList());
        }
    }

    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception {
        append(name, List.of(lost));
        append(name, List.of(later));
        TestTables.load(folder)
                .expireSnapshots()
                .expireOlderThan(System.currentTimeMillis() + 1)
                .commit();
        return true;
    }
}
