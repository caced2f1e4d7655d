package io.millrace.flinksql.calcite;

import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.SqlOperatorTable;
import org.apache.calcite.sql.SqlSyntax;
import org.apache.calcite.sql.fun.SqlLeadLagAggFunction;
import org.apache.calcite.sql.validate.SqlNameMatcher;
import org.jspecify.annotations.Nullable;

/**
 * Flink's operators, with a {@code LAG} and {@code LEAD} that are nullable if any argument is. Calcite looks only at the default, although the
 * neighbor's value can be NULL. {@code IS NULL} would then never hold, and a table would reject the row.
 */
final class NeighborTypes implements SqlOperatorTable {
    private static final SqlOperator LAG = new Neighbor(SqlKind.LAG);
    private static final SqlOperator LEAD = new Neighbor(SqlKind.LEAD);

    private final SqlOperatorTable flinks;

    NeighborTypes(SqlOperatorTable flinks) {
        this.flinks = flinks;
    }

    @Override
    public void lookupOperatorOverloads(
            SqlIdentifier name,
            @Nullable SqlFunctionCategory category,
            SqlSyntax syntax,
            List<SqlOperator> found,
            SqlNameMatcher matcher) {
        flinks.lookupOperatorOverloads(name, category, syntax, found, matcher);
        found.replaceAll(operator -> switch (operator.getKind()) {
            case LAG -> LAG;
            case LEAD -> LEAD;
            default -> operator;
        });
    }

    @Override
    public List<SqlOperator> getOperatorList() {
        return flinks.getOperatorList();
    }

    private static final class Neighbor extends SqlLeadLagAggFunction {
        Neighbor(SqlKind kind) {
            super(kind);
        }

        @Override
        public RelDataType inferReturnType(SqlOperatorBinding call) {
            RelDataType type = super.inferReturnType(call);
            return call.collectOperandTypes().stream().anyMatch(RelDataType::isNullable)
                    ? call.getTypeFactory().createTypeWithNullability(type, true)
                    : type;
        }
    }
}
