package io.millrace.plan.expression;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** Expressions as SQL, for people: {@code 100 / amount} instead of {@code /(100, $1)}. */
public final class ExpressionText {
    private static final Set<String> NILADIC =
            Set.of("CURRENT_TIMESTAMP", "CURRENT_DATE", "LOCALTIMESTAMP", "LOCALTIME");

    private final List<String> columns;
    private final boolean isBrief;

    private ExpressionText(List<String> columns, boolean isBrief) {
        this.isBrief = isBrief;
        this.columns = columns;
    }

    /** @param columns names of the columns that the expression reads */
    public static String of(Expression expression, List<String> columns) {
        return new ExpressionText(columns, false).write(expression);
    }

    /** The same without the details of kernels, for an error. */
    public static String brief(Expression expression, List<String> columns) {
        return new ExpressionText(columns, true).write(expression);
    }

    private String write(Expression expression) {
        if (expression instanceof InputReference reference) {
            return reference.index() < columns.size() ? columns.get(reference.index()) : reference.toString();
        } else if (expression instanceof FieldAccess access) {
            return write(access.input()) + "." + access.name();
        } else if (expression instanceof Literal literal) {
            return literal(literal);
        } else if (expression instanceof SearchRanges ranges
                && ranges.ranges().stream().allMatch(SearchRanges.Range::isPoint)) {
            return ranges.ranges().stream()
                    .map(range ->
                            range.lower() == null ? "" : literal(range.lower().value()))
                    .collect(Collectors.joining(", ", "(", ")"));
        } else if (expression instanceof Call call) {
            return call(call);
        }
        return expression.toString();
    }

    private String call(Call call) {
        List<Expression> operands = call.operands();
        String name = call.function().displayName();
        if (isBrief && name.startsWith("pg$")) {
            return kernel(name.split("\\$")[1], operands);
        }
        String syntax = call.function() instanceof FunctionIdentifier.BuiltIn builtIn ? builtIn.syntax() : "FUNCTION";
        if (name.equals("CAST") || name.equals("TRY_CAST")) {
            return name + "(" + write(operands.get(0)) + " AS "
                    + call.type().copy(true).asSummaryString() + ")";
        } else if (name.equals("ONLY_VALUE")) {
            return "(SELECT ...)";
        } else if (name.equals("REINTERPRET")) {
            return write(operands.get(0));
        } else if (name.equals("ITEM")) {
            return write(operands.get(0)) + "[" + write(operands.get(1)) + "]";
        } else if (name.equals("CASE")) {
            return choice(operands);
        } else if (name.equals("SEARCH")) {
            return write(operands.get(0)) + " IN " + write(operands.get(1));
        } else if (syntax.equals("BINARY") && operands.size() > 1) {
            return operands.stream().map(this::operand).collect(Collectors.joining(" " + name + " "));
        } else if (syntax.equals("PREFIX") && operands.size() == 1) {
            return name + " " + operand(operands.get(0));
        } else if (syntax.equals("POSTFIX") && operands.size() == 1) {
            return operand(operands.get(0)) + " " + name;
        } else if (operands.isEmpty() && NILADIC.contains(name)) {
            return name;
        }
        return operands.stream().map(this::write).collect(Collectors.joining(", ", name + "(", ")"));
    }

    /** A function of PostgreSQL's dialect. Those that the planner adds around a value show only that value. */
    private String kernel(String name, List<Expression> operands) {
        return name.matches("eventvalues?|(with|without)?sortkeys?")
                ? write(operands.get(0))
                : operands.stream().map(this::write).collect(Collectors.joining(", ", name + "(", ")"));
    }

    /** An operand of an operator: in brackets if it is one itself. */
    private String operand(Expression expression) {
        boolean isOperator = expression instanceof Call call
                && call.operands().size() > 1
                && call.function() instanceof FunctionIdentifier.BuiltIn builtIn
                && builtIn.syntax().equals("BINARY");
        return isOperator ? "(" + write(expression) + ")" : write(expression);
    }

    private String choice(List<Expression> operands) {
        StringBuilder text = new StringBuilder("CASE");
        for (int i = 0; i + 1 < operands.size(); i += 2) {
            text.append(" WHEN ").append(write(operands.get(i)));
            text.append(" THEN ").append(write(operands.get(i + 1)));
        }
        return text + " ELSE " + write(operands.get(operands.size() - 1)) + " END";
    }

    private static String literal(Literal literal) {
        Object value = literal.value();
        if (value == null) {
            return "NULL";
        } else if (literal.type().is(LogicalTypeFamily.CHARACTER_STRING)) {
            return "'" + value.toString().replace("'", "''") + "'";
        } else if (value instanceof TimestampData timestamp) {
            return "TIMESTAMP '" + timestamp.toString().replace('T', ' ') + "'";
        } else if (literal.type().is(LogicalTypeRoot.DATE)) {
            return "DATE '" + LocalDate.ofEpochDay(((Number) value).longValue()) + "'";
        } else if (literal.type().is(LogicalTypeRoot.INTERVAL_DAY_TIME)) {
            return "INTERVAL '"
                    + BigDecimal.valueOf(((Number) value).longValue(), 3)
                            .stripTrailingZeros()
                            .toPlainString() + "' SECOND";
        } else if (literal.type().is(LogicalTypeRoot.INTERVAL_YEAR_MONTH)) {
            return "INTERVAL '" + value + "' MONTH";
        }
        return literal.toString();
    }
}
