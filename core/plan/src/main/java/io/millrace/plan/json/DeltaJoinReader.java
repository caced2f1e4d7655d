package io.millrace.plan.json;

import io.millrace.plan.DeltaJoin;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/**
 * Reads delta joins. Version 1 joins two tables and says for each of them how the other is looked up; version 2 joins any
 * number, with a chain of lookups for each side and a tree of the joins. Flink may write what version 1 says under version
 * 2, too.
 */
final class DeltaJoinReader {
    private final TypeReader types;
    private final ExpressionReader expressions;
    private final PartReader parts;
    private final TableReader tables;

    DeltaJoinReader(TypeReader types, ExpressionReader expressions, PartReader parts, TableReader tables) {
        this.types = types;
        this.expressions = expressions;
        this.parts = parts;
        this.tables = tables;
    }

    DeltaJoin read(NodeHeader header, Json json) {
        boolean isOfTwoTables = json.has("lookupRightTableJoinSpec");
        return new DeltaJoin(
                header,
                joinType(json),
                json.integers("leftJoinKeys"),
                json.has("leftUpsertKey") ? json.integers("leftUpsertKey") : null,
                json.integers("rightJoinKeys"),
                json.has("rightUpsertKey") ? json.integers("rightUpsertKey") : null,
                json.optional("condition", expressions::read),
                isOfTwoTables
                        ? List.of(lookup(List.of(0), 1, json.get("lookupRightTableJoinSpec")))
                        : json.get("left2RightLookupChain").list("nodes", this::chained),
                isOfTwoTables
                        ? List.of(lookup(List.of(1), 0, json.get("lookupLeftTableJoinSpec")))
                        : json.get("right2LeftLookupChain").list("nodes", this::chained),
                isOfTwoTables ? null : joined(json.get("deltaJoinTree").get("root")),
                PartReader.asyncOptions(json.get("asyncOptions")));
    }

    private DeltaJoin.Lookup chained(Json json) {
        if (joinType(json) != JoinType.INNER) {
            throw json.failure("is a lookup of a delta join that is not inner");
        }
        return lookup(
                json.integers("inputTableBinaryInputOrdinals"),
                json.get("lookupTableBinaryInputOrdinal").integer(),
                json.get("deltaJoinSpec"));
    }

    private DeltaJoin.Lookup lookup(List<Integer> fromTables, int table, Json json) {
        Json source = json.get("lookupTable");
        return new DeltaJoin.Lookup(
                fromTables,
                table,
                tables.source(source.get("lookupTableSource")),
                types.readRow(source.get("outputType")),
                parts.lookupKeys(json.get("lookupKeys")),
                json.optional("remainingCondition", expressions::read),
                json.list("projectionOnTemporalTable", expressions::read),
                json.optional("filterOnTemporalTable", expressions::read));
    }

    private DeltaJoin.Tree tree(Json json) {
        String type = json.get("type").text();
        return switch (type) {
            case "BinaryInputNode" ->
                new DeltaJoin.Tree.Table(
                        json.get("inputOrdinal").integer(),
                        types.readRow(json.get(json.has("rowTypeAfterCalc") ? "rowTypeAfterCalc" : "rowType")));
            case "JoinNode" -> joined(json);
            default -> throw json.failure("is a part of a delta join of unknown type '" + type + "'");
        };
    }

    private DeltaJoin.Tree.Joined joined(Json json) {
        DeltaJoin.Tree left = tree(json.get("left"));
        DeltaJoin.Tree right = tree(json.get("right"));
        List<Expression> projection = json.list("projection", expressions::read);
        RowType type = projection.isEmpty()
                ? DeltaJoin.Tree.beside(left.type(), right.type())
                : types.readRow(json.get("rowTypeAfterCalc"));
        return new DeltaJoin.Tree.Joined(
                joinType(json),
                expressions.read(json.get("condition")),
                projection,
                json.optional("filter", expressions::read),
                type,
                left,
                right);
    }

    private static JoinType joinType(Json json) {
        return json.get("joinType").constant(JoinType.class);
    }
}
