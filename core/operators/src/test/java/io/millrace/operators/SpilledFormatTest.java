package io.millrace.operators;

import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.aggregate.Calls;
import io.millrace.operators.aggregate.GroupAggregateOperator;
import io.millrace.operators.join.JoinOperator;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** Spilled state of the first format still opens. Each sample was taken after the rows (a, 1), (a, 2), (a, 3) and (b, 7), with lists of three being long. */
class SpilledFormatTest {
    private static final RowType INPUT = TestRows.rowType("k STRING, v BIGINT");

    private static final String SNAPSHOT = "snapshot";

    /** The one file, and the snapshot of the store and the operator. */
    private static final String AGGREGATE_FILE = """
            AAMGAAACYQIMAgYBAAALAQAEgAAAAAAAAAECAgIKAQEABAIKAQEABgIAtIAmAAAAAQAAAAAAAAAAAAAALQAAAAAAAAAA8WRQUQAIAAAA
            AAAAAAAAAAgAAAAAAAAAAAAAAIAAAggAAEASAACAEAAAASAAgAAAABAAACAAACCAACAAQAIAEAABBAAjkCf2AAAAAQAAAAAAAAAtAAAA
            HAAAAAAAAAAA7I9k1k1SQ09MRAABAAAAAAAAAEkAAAAAAAAABAAAAAAAAACNKoOgIw==""";

    private static final String AGGREGATE = """
            AYAAAAAAAAAAAAAAAQAlY29sZC1mMDZkMDk4YTc0ZTg0Mjg3OWYxZWIwNWRlNDczMTNjZQAAAAAAAADNAAAABH//////////f///////
            //8AAAAAAAAAAAEAAAAK////////////AQAAAAEAAAADAAJiAAAACQIOAgIAAQIOAgAAAAAAAAAAAAAAAn//////////""";

    private static final String JOIN_FILE = """
            AAMEAAACYQEAAAAAEQQAAoAAAAAAAAABgAAAAAAAAAICYQICEAEEAAMCYQIEEAEEAAQCYQIG/mAGoQAAAAEAAAAAAAAAAAAAADoAAAAA
            AAAAAEMPDZQACAAAAAADAAAEIAAQAAAAAAABAAAEAAAEAAAAAAAAFABAgAICAAAgABACAAAQAAEAAAAAAAAgAAAAAAAAAAACPeF/dwAA
            AAEAAAAAAAAAOgAAABwAAAAAAAAAAH2m0K5NUkNPTEQAAQAAAAAAAABWAAAAAAAAAAQAAAAAAAAAmmyrBxQ=""";

    private static final String JOIN = """
            AYAAAAAAAAAAAAAAAQAlY29sZC01ZjdjMzE1ZDZjOTg0M2E5YjcwZjY4OTIzNDBjOTlmMAAAAAAAAADaAAAABH//////////f///////
            //8AAAAAAAAAAAEAAAAAAAAAAQAAAAMAAmIAAAAIAAECYgIOAAAAAAAAAAAAAAAAAAV//////////w==""";

    private static ByteArrayInputStream bytes(String sample) {
        return new ByteArrayInputStream(Base64.getMimeDecoder().decode(sample));
    }

    private static List<TestRow> resume(
            OperatorFactory factory, RowType output, String file, String snapshot, int input, TestRow... rows)
            throws IOException {
        return resume(
                factory, output, name -> bytes(name.equals(SNAPSHOT) ? snapshot : file), Map.of(input, List.of(rows)));
    }

    /** @param inputs the rows of each, in the order of the inputs */
    private static List<TestRow> resume(
            OperatorFactory factory,
            RowType output,
            Function<String, InputStream> files,
            Map<Integer, List<TestRow>> inputs)
            throws IOException {
        try (SpillFolder folder = new SpillFolder();
                ColdState cold = new ColdState(folder, new ColdState.Sizes(2, 3, 100));
                Operator operator = factory.create()) {
            operator.open(new FixedContext(cold, new ManualClock(0)));
            DataInputStream in = new DataInputStream(files.apply(SNAPSHOT));
            cold.store().restore(in, name -> {
                try {
                    return folder.copy(name, files.apply(name));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            operator.restore(in);
            List<TestRow> emitted = new ArrayList<>();
            new TreeMap<>(inputs)
                    .forEach((input, rows) -> operator.process(
                            input, TestRows.batch(INPUT, rows), batch -> emitted.addAll(TestRows.rows(output, batch))));
            operator.endEpoch(batch -> emitted.addAll(TestRows.rows(output, batch)));
            return emitted;
        }
    }

    @Test
    void anAggregateResumes() throws IOException {
        RowType output = TestRows.rowType("k STRING, total BIGINT, different BIGINT NOT NULL");
        GroupAggregate node = new GroupAggregate(
                Nodes.header(output),
                List.of(0),
                List.of(Calls.call("SUM", "BIGINT", 1), Calls.distinct(Calls.call("COUNT", "BIGINT NOT NULL", 1))),
                List.of(false, false),
                false,
                false);
        OperatorFactory factory = GroupAggregateOperator.factory(node, INPUT, Calls.EXPRESSIONS);
        assertThat(resume(factory, output, AGGREGATE_FILE, AGGREGATE, 0, row("a", 2L), row("a", 4L), row("b", 7L)))
                .containsExactly(updateAfter("a", 12L, 4L), updateAfter("b", 14L, 1L));
    }

    @Test
    void aJoinResumes() throws IOException {
        RowType output = TestRows.rowType("k STRING, v BIGINT, k0 STRING, v0 BIGINT");
        JoinSpec spec = new JoinSpec(JoinType.INNER, List.of(0), List.of(0), List.of(true), null);
        OperatorFactory factory = JoinOperator.factory(
                new Join(Nodes.header(output), spec, List.of(), List.of()), INPUT, INPUT, Set.of(), Calls.EXPRESSIONS);
        assertThat(resume(factory, output, JOIN_FILE, JOIN, 1, row("a", 0L), row("b", 0L)))
                .containsExactly(
                        insert("a", 1L, "a", 0L),
                        insert("a", 2L, "a", 0L),
                        insert("a", 3L, "a", 0L),
                        insert("b", 7L, "b", 0L));
    }

    /** The sample has the left rows (a, 0) to (a, 39) without (a, 1), and both indexes of their list. */
    @Test
    void aJoinResumesWithItsIndexes() throws IOException {
        RowType output = TestRows.rowType("k STRING, v BIGINT, k0 STRING, v0 BIGINT");
        Expression condition = new Call(
                new FunctionIdentifier.BuiltIn("<=", 1, "BINARY"),
                List.of(new InputReference(1, new BigIntType()), new InputReference(3, new BigIntType())),
                new BooleanType());
        JoinSpec spec = new JoinSpec(JoinType.INNER, List.of(0), List.of(0), List.of(true), condition);
        OperatorFactory factory = JoinOperator.factory(
                new Join(Nodes.header(output), spec, List.of(), List.of()), INPUT, INPUT, Set.of(), Calls.EXPRESSIONS);
        Map<String, byte[]> files = new HashMap<>();
        try (ZipInputStream zip =
                new ZipInputStream(Files.newInputStream(Path.of("src/test/resources/spilled/indexed-join.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }

        List<TestRow> emitted = resume(
                factory,
                output,
                name -> new ByteArrayInputStream(Objects.requireNonNull(files.get(name))),
                Map.of(0, List.of(TestRow.delete("a", 2L)), 1, List.of(row("a", 4L))));

        assertThat(emitted)
                .containsExactly(insert("a", 0L, "a", 4L), insert("a", 3L, "a", 4L), insert("a", 4L, "a", 4L));
    }
}
