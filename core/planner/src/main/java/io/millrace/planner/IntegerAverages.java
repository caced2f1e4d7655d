package io.millrace.planner;

import java.lang.reflect.InvocationTargetException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.jspecify.annotations.Nullable;

/** Finds the calls of {@code AVG} and of the variances whose result is an integer. The types come from Calcite's validator, which is reached by reflection. */
final class IntegerAverages {
    private static final Set<String> INTEGERS = Set.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT");
    private static final Set<String> FUNCTIONS =
            Set.of("AVG", "STDDEV", "STDDEV_POP", "STDDEV_SAMP", "VARIANCE", "VAR_POP", "VAR_SAMP");

    private final SqlStatement statement;
    private final Object validator;
    private final Class<?> nodeType;
    private final Class<?> callType;
    private final Set<SqlWarning> warnings = new LinkedHashSet<>();

    private IntegerAverages(SqlStatement statement, Object validator, ClassLoader loader)
            throws ClassNotFoundException {
        this.statement = statement;
        this.validator = validator;
        this.nodeType = loader.loadClass("org.apache.calcite.sql.SqlNode");
        this.callType = loader.loadClass("org.apache.calcite.sql.SqlCall");
    }

    /** None if the statement has no query, or one that is only valid after {@link StatementText} has rewritten it. */
    static Collection<SqlWarning> in(TableEnvironmentInternal environment, SqlStatement statement) {
        Optional<String> query =
                statement.tokens().stream().anyMatch(token -> FUNCTIONS.stream().anyMatch(token::isWord))
                        ? StatementText.queryInPlace(statement)
                        : Optional.empty();
        if (query.isEmpty()) {
            return List.of();
        }
        try {
            Object planner = ((TableEnvironmentImpl) environment).getPlanner();
            Object flinkPlanner = call(planner, "createFlinkPlanner");
            Object parser = call(flinkPlanner, "parser");
            IntegerAverages averages = new IntegerAverages(
                    statement,
                    call(flinkPlanner, "getOrCreateSqlValidator"),
                    planner.getClass().getClassLoader());
            Object parsed = parser.getClass().getMethod("parse", String.class).invoke(parser, query.get());
            averages.visit(flinkPlanner
                    .getClass()
                    .getMethod("validate", averages.nodeType)
                    .invoke(flinkPlanner, parsed));
            return averages.warnings;
        } catch (InvocationTargetException e) {
            return List.of();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's planner is not that of Flink 2.3", e);
        }
    }

    private void visit(@Nullable Object node) throws ReflectiveOperationException {
        if (node instanceof Iterable<?> list) {
            for (Object element : list) {
                visit(element);
            }
        } else if (node != null && callType.isInstance(node)) {
            List<?> operands = (List<?>) callType.getMethod("getOperandList").invoke(node);
            String function =
                    callType.getMethod("getOperator").invoke(node).toString().toUpperCase(Locale.ROOT);
            if (FUNCTIONS.contains(function)
                    && operands.size() == 1
                    && (isInteger(node) || isInteger(operands.get(0)))) {
                warn(function, nodeType.getMethod("getParserPosition").invoke(node));
            }
            visit(operands);
        }
    }

    private boolean isInteger(Object node) throws ReflectiveOperationException {
        Object type = validator
                .getClass()
                .getMethod("getValidatedNodeTypeIfKnown", nodeType)
                .invoke(validator, node);
        return type != null && INTEGERS.contains(type.toString().replace(" NOT NULL", ""));
    }

    private void warn(String function, Object position) throws ReflectiveOperationException {
        int line = (Integer) call(position, "getLineNum");
        int column = (Integer) call(position, "getColumnNum");
        warnings.add(new SqlWarning(
                SqlWarning.Kind.INTEGER_AVERAGE,
                statement.position(line, column, line, column + function.length() - 1),
                function + " over integers is an integer, so "
                        + (function.equals("AVG") ? "the average of 1 and 2 is 1" : "it is 0 for 1 and 2"),
                "For the fraction, write " + function + "(CAST(... AS DOUBLE))."));
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }
}
