package io.millrace.flinksql.calcite;

import io.millrace.optimizer.logical.Place;
import io.millrace.planner.logical.Rewrites;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.calcite.prepare.CalciteCatalogReader;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelRoot;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql2rel.SqlToRelConverter;
import org.apache.flink.table.planner.calcite.FlinkPlannerImpl;
import org.jspecify.annotations.Nullable;

/** Converts a validated query as Flink does, and records which part of its text each node and window comes from. */
final class PlacingConverter extends SqlToRelConverter {
    private final Function<Rewrites.TextRange, Place> placeOf;
    private final IdentityHashMap<Object, SqlNode> origins = new IdentityHashMap<>();

    PlacingConverter(FlinkPlannerImpl flink, Function<Rewrites.TextRange, Place> placeOf) {
        super(
                flink.createToRelContext(),
                flink.getOrCreateSqlValidator(),
                flink.getOrCreateSqlValidator().getCatalogReader().unwrapOrThrow(CalciteCatalogReader.class),
                flink.cluster(),
                flink.convertletTable(),
                flink.sqlToRelConverterConfig());
        this.placeOf = placeOf;
    }

    /** Unlike {@link #convertQuery}, it does not propagate hints, which would copy the nodes. */
    RelNode convert(SqlNode query) {
        return convertQueryRecursive(query, true, null).project();
    }

    /** @param part a {@link RelNode} or a {@link RexWindow} */
    Optional<Place> place(Object part) {
        return Optional.ofNullable(origins.get(part))
                .flatMap(PlacingConverter::range)
                .map(placeOf);
    }

    @Override
    protected RelRoot convertQueryRecursive(SqlNode query, boolean top, @Nullable RelDataType target) {
        RelRoot root = super.convertQueryRecursive(query, top, target);
        origins.putIfAbsent(root.rel, query);
        return root;
    }

    @Override
    protected void convertFrom(Blackboard block, @Nullable SqlNode from, @Nullable List<String> names) {
        super.convertFrom(block, from, names);
        if (from != null) {
            origins.putIfAbsent(block.root, from instanceof SqlJoin join ? join.getRight() : from);
        }
    }

    @Override
    protected Blackboard createBlackboard(SqlValidatorScope scope, @Nullable Map<String, RexNode> names, boolean top) {
        return new Blackboard(scope, names, top) {
            @Override
            public RexNode convertExpression(SqlNode expression) {
                RexNode converted = super.convertExpression(expression);
                if (expression.getKind() == SqlKind.OVER) {
                    recordWindows(converted, expression);
                }
                return converted;
            }
        };
    }

    private void recordWindows(RexNode converted, SqlNode origin) {
        if (converted instanceof RexOver over) {
            origins.putIfAbsent(over.getWindow(), origin);
        } else if (converted instanceof RexCall call) {
            call.getOperands().forEach(operand -> recordWindows(operand, origin));
        }
    }

    /** Calcite's position of a call need not include its operands, and nodes that the validator adds have none. */
    private static Optional<Rewrites.TextRange> range(SqlNode node) {
        List<SqlParserPos> positions = new ArrayList<>();
        collect(node, positions);
        return positions.isEmpty()
                ? Optional.empty()
                : Optional.of(SqlParserPos.sum(positions))
                        .map(all -> new Rewrites.TextRange(
                                all.getLineNum(), all.getColumnNum(), all.getEndLineNum(), all.getEndColumnNum()));
    }

    private static void collect(@Nullable SqlNode node, List<SqlParserPos> positions) {
        if (node != null && node.getParserPosition().getLineNum() > 0) {
            positions.add(node.getParserPosition());
        }
        if (node instanceof SqlCall call) {
            call.getOperandList().forEach(operand -> collect(operand, positions));
        } else if (node instanceof SqlNodeList list) {
            list.forEach(item -> collect(item, positions));
        }
    }
}
