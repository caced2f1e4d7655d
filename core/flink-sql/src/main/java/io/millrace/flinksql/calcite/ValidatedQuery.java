package io.millrace.flinksql.calcite;

import io.millrace.planner.logical.Rewrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.flink.table.planner.calcite.FlinkPlannerImpl;
import org.apache.flink.table.planner.delegation.PlannerBase;
import org.apache.flink.table.planner.operations.SqlNodeConvertContext;
import org.jspecify.annotations.Nullable;

/** The syntax tree of a query, with its names and types resolved. */
record ValidatedQuery(FlinkPlannerImpl validator, SqlNode tree, String text) {
    /** Empty if the query is invalid. Planning it reports the error at its place. */
    static Optional<ValidatedQuery> of(PlannerBase planner, String query) {
        FlinkPlannerImpl validator = planner.createFlinkPlanner();
        try {
            SqlNode tree = validator.validate(validator.parser().parse(query));
            return Optional.of(new ValidatedQuery(
                    validator,
                    tree,
                    new SqlNodeConvertContext(validator, planner.catalogManager()).toQuotedSqlString(tree)));
        } catch (Exception | LinkageError | AssertionError e) {
            // Flink lets a checked exception of its parser through.
            return Optional.empty();
        }
    }

    List<Rewrites.CallPlace> integerCalls() {
        List<Rewrites.CallPlace> found = new ArrayList<>();
        tree.accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlCall call) {
                if (call.operandCount() == 1 && (isInteger(call) || isInteger(call.operand(0)))) {
                    SqlParserPos place = call.getParserPosition();
                    found.add(new Rewrites.CallPlace(
                            call.getOperator().getName().toUpperCase(Locale.ROOT),
                            place.getLineNum(),
                            place.getColumnNum()));
                }
                return super.visit(call);
            }
        });
        return found;
    }

    private boolean isInteger(SqlNode node) {
        RelDataType type = validator.getOrCreateSqlValidator().getValidatedNodeTypeIfKnown(node);
        return type != null && SqlTypeUtil.isIntType(type);
    }
}
