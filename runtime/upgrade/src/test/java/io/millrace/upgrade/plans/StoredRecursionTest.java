package io.millrace.upgrade.plans;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.operators.aggregate.Calls;
import io.millrace.operators.recursion.RecursionOperator;
import io.millrace.plan.Plan;
import io.millrace.plan.Recursion;
import io.millrace.plan.changelog.Recursions;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanReader;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;

/**
 * A stored plan and a snapshot of the first format still resume. {@code RecursionTest} compares results with DuckDB's. The plan is that of
 *
 * <pre>
 * WITH RECURSIVE below (id) AS (SELECT id FROM items WHERE id = 0 UNION SELECT e.id FROM items e JOIN below b ON e.n = b.id)
 * SELECT * FROM below
 * </pre>
 */
class StoredRecursionTest {
    /** Taken with the root 0 and the items (1, 0), (2, 1), (3, 2), (4, 0) and (6, 5). */
    private static final String SNAPSHOT = """
            AQAAAAAAAAAFAQAAAAUAAAAAAAAABQAAAAAAAAAAAQAAAAQAAAACAAAAAwAAAEAAAAABAAAAAAAAAAAAAAAAAAAAAgAAAAAAAAAAAAAA
            AAAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAMAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAUAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIoxPcSP
            HvSjFGJ7iCHsLOkAAAADAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAABAAAAAwAAAAAAAAABAAAAAAAAAAEAAAAAAAAAAQAAAAMAAAAAAAAA
            AQAAAAAAAAABAAAAAAAAAAEAAAADAAAAAAAAAAIAAAAAAAAAAQAAAAAAAAABAAAAAwAAAAAAAAADAAAAAAAAAAEAAAAAAAAAAQMBAAAA
            BgAAAAAAAAAGAAAAAAAAAAABAAAAAgAAAAUAAAAEAAAAAwAAAEAAAAABAAAAAAAAAAQAAAAAAAAAAgAAAAAAAAAAAAAAAAAAAAMAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAUAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAYAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIoxPcQUYnuIGA+PQo8e
            9KMh7CzpAAAAAwAAAAAAAAABAAAAAQAAAAIAAAADAAAABP//////////AAAAAv////8AAAAEAQAAAAUAAAAAAAAABQAAAAABAAAAAgAA
            AAMAAAAEAAAABgAAAAUAAAAAAAAAAAEAAAACAAAAAAAAAAX///////////////8AAAAA/////wEAAAAFAAAAAAAAAAUAAAAAAAAAAAEA
            AAACAAAAAAAAAAUAAAAFAAAAAAEAAAACAAAAAwAAAAQAAAAGAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAgAAAAUAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAADAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABJz/GHTm6o1x5ORyhM4Djg
            XW741wAAAAAAAAABAAAAAgAAAAMAAAAEAQAAAAUAAAAAAAAABQAAAAAAAAAAAQAAAAQAAAACAAAAAwAAAAUAAAAAAAAAAAEAAAABAAAA
            AgAAAAP//////////////////////////w==""";

    private static final int ITEMS = 1;

    private record Context(EpochClock clock, RandomGenerator random) implements OperatorContext {
        @Override
        public void countLateRows(int rows) {}

        @Override
        public long watermark() {
            return Long.MIN_VALUE;
        }

        @Override
        public long inputWatermark(int input) {
            return Long.MIN_VALUE;
        }
    }

    @Test
    void storedStateResumes() throws IOException {
        Plan stored = PlanReader.read(Files.readString(Path.of("src/test/resources/recursion/plan.json")));
        Plan plan = SoundPlan.of(stored, scan -> Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE), sink -> true, Map.of())
                .plan();
        Recursion node = (Recursion) plan.nodes().stream()
                .filter(Recursion.class::isInstance)
                .findFirst()
                .orElseThrow();
        RowType items = new Recursions(plan).inputsOfLoop(node).get(ITEMS).outputType();
        List<TestRow> changes = new ArrayList<>();
        Output output = batch -> changes.addAll(TestRows.rows(node.outputType(), batch));

        try (Operator operator = RecursionOperator.factory(plan, node, new Configuration(), Calls.EXPRESSIONS)
                .create()) {
            operator.open(new Context(new ManualClock(0), new SplittableRandom(0)));
            operator.restore(new DataInputStream(
                    new ByteArrayInputStream(Base64.getMimeDecoder().decode(SNAPSHOT))));
            operator.process(ITEMS, TestRows.batch(items, List.of(delete(2, 1), insert(5, 4))), output);
            operator.endEpoch(output);
        }

        assertThat(changes).containsExactlyInAnyOrder(delete(2), delete(3), insert(5), insert(6));
    }
}
