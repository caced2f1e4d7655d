package io.millrace.engine.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.Calc;
import io.millrace.plan.Correlate;
import io.millrace.plan.Exchange;
import io.millrace.plan.Join;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.CorrelationVariable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.SourceTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class ColumnUseTest {
    private static final LogicalType NUMBER = new BigIntType();

    private static NodeHeader header(int id, int width, Distribution distribution, Integer... inputs) {
        LogicalType[] types = IntStream.range(0, width).mapToObj(i -> NUMBER).toArray(LogicalType[]::new);
        List<Input> edges = Arrays.stream(inputs)
                .map(input -> new Input(input, distribution))
                .toList();
        return new NodeHeader(id, "node", 1, RowType.of(types), "", edges, Map.of(), List.of());
    }

    private static TableSourceScan scan(int id, int width) {
        CatalogTable table = new CatalogTable(ObjectIdentifier.of("c", "d", "t" + id), null);
        return new TableSourceScan(header(id, width, new Distribution.Unknown()), new SourceTable(table, List.of()));
    }

    private static Calc projection(int id, int input, Integer... columns) {
        return new Calc(
                header(id, columns.length, new Distribution.Unknown(), input),
                Arrays.stream(columns)
                        .map(column -> (Expression) new InputReference(column, NUMBER))
                        .toList(),
                null);
    }

    private static String needed(TableSourceScan scan, PlanNode... behind) {
        List<PlanNode> nodes = new ArrayList<>(List.of(behind));
        nodes.add(0, scan);
        ColumnUse.Needed needed = new ColumnUse(new Plan("2.3", nodes)).neededWithPushedDown(scan);
        return IntStream.range(0, scan.outputType().getFieldCount())
                .filter(needed::get)
                .boxed()
                .toList()
                .toString();
    }

    @Test
    void aJoinNeedsItsKeysItsConditionAndWhatIsReadBehindIt() {
        TableSourceScan left = scan(1, 6);
        TableSourceScan right = scan(2, 5);
        Exchange exchange = new Exchange(header(3, 6, new Distribution.Hash(List.of(0)), 1));
        Call condition = new Call(
                new FunctionIdentifier.BuiltIn("<", 1, "BINARY"),
                List.of(new InputReference(1, NUMBER), new InputReference(6 + 3, NUMBER)),
                new BooleanType());
        Join join = new Join(
                header(4, 11, new Distribution.Unknown(), 3, 2),
                new JoinSpec(JoinType.INNER, List.of(0), List.of(1), List.of(true), condition),
                List.of(List.of(4)),
                List.of());
        Calc calc = projection(5, 4, 2, 6);

        assertThat(needed(left, right, exchange, join, calc)).isEqualTo("[0, 1, 2, 4]");
        assertThat(needed(right, left, exchange, join, calc)).isEqualTo("[0, 1, 3]");
    }

    @Test
    void aTopOfInsertsNeedsItsKeysItsOrderAndWhatIsReadBehindIt() {
        TableSourceScan scan = scan(1, 5);
        assertThat(needed(scan, rank(new RankStrategy.AppendFast()), projection(3, 2, 4)))
                .isEqualTo("[1, 2, 4]");
        assertThat(needed(scan, rank(new RankStrategy.Retract()), projection(3, 2, 4)))
                .as("what is taken back is found by all of its columns")
                .isEqualTo("[0, 1, 2, 3, 4]");
    }

    @Test
    void aCorrelateNeedsItsOperandsAndWhatIsReadBehindIt() {
        TableSourceScan scan = scan(1, 4);
        CorrelationVariable row = new CorrelationVariable("$cor0", scan.outputType());
        Call function = new Call(
                new FunctionIdentifier.BuiltIn("f", 1, "FUNCTION"),
                List.of(new FieldAccess(row, 1, "b", NUMBER)),
                RowType.of(NUMBER));
        Correlate correlate =
                new Correlate(header(2, 5, new Distribution.Unknown(), 1), JoinType.INNER, function, null);
        assertThat(needed(scan, correlate, projection(3, 2, 3, 4))).isEqualTo("[1, 3]");
    }

    private static Rank rank(RankStrategy strategy) {
        return new Rank(
                header(2, 5, new Distribution.Unknown(), 1),
                Rank.Kind.RANK,
                RankType.ROW_NUMBER,
                List.of(1),
                List.of(new SortField(2, true, false)),
                new RankRange.Constant(1, 1),
                strategy,
                false,
                true);
    }
}
