package io.millrace.connect.testkit;

import static java.util.Objects.requireNonNull;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

/** What the connector under test declares. */
final class Declarations {
    private Declarations() {}

    /** The check of a clause, unless the connector declares that it does not keep it. */
    static Stream<DynamicTest> ifKept(String connector, Clause clause, Executable check) {
        return keeps(connector, clause) ? Stream.of(DynamicTest.dynamicTest(clause.title(), check)) : Stream.empty();
    }

    static boolean keeps(String connector, Clause clause) {
        return find(connector).contract().keeps(clause);
    }

    /** Reads a sink's rows as {@code millrace verify} does. */
    static List<TestRow> readBack(String identifier, TableDefinition written) throws Exception {
        Connector connector = find(identifier);
        TableDefinition table = requireNonNull(connector.readBack(written), "the table cannot be read back");
        RowType type = table.physicalType();
        try (Source source = connector.createReadBack(new SourceRequest(
                table, type, List.of(), Collections.nCopies(type.getFieldCount(), true), Long.MAX_VALUE))) {
            return RecordedSplits.read(source, Map.of()).batches.stream()
                    .flatMap(batch -> Stream.ofNullable(batch.rows()))
                    .flatMap(batch -> TestRows.rows(type, batch).stream())
                    .toList();
        }
    }

    private static Connector find(String identifier) {
        return requireNonNull(SqlRun.connectors(null).find(identifier), identifier);
    }
}
