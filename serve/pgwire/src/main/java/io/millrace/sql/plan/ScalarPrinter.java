package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.sql.plan.Representation.cast;

import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Prints expressions. Each text has exactly the {@linkplain Representation type} of its expression, and can be the operand of any operator. */
final class ScalarPrinter {
    /** A macro repeats an argument up to so many times, so nested calls grow exponentially. */
    private static final int MACRO_COPIES = 8;
    /** DuckDB neither counts the memory of their expansion nor can be interrupted there. */
    private static final int MAX_MACROS = 1_000;

    private final KernelCalls kernels;
    private int macros;
    /** How often the present expression is expanded. */
    private int copies = 1;

    ScalarPrinter(KernelCalls kernels) {
        this.kernels = kernels;
    }

    String print(Expression value) {
        if (value instanceof InputReference column) {
            return "c" + column.index();
        } else if (value instanceof Literal literal) {
            return Representation.literal(KernelValues.fromInternal(literal.value(), literal.type()), literal.type());
        } else if (value instanceof FieldAccess field) {
            return member(print(field.input()), Token.literal(field.name()), field.type());
        } else if (value instanceof Call call) {
            Kernel kernel = Kernel.of(call.function()).orElse(null);
            return kernel == null
                    ? builtIn(call)
                    : new NativeKernels(this, kernels, call)
                            .print(kernel)
                            .orElseGet(() -> kernels.print(call, this::print));
        }
        throw new UnprintableException("This expression");
    }

    /** DuckDB reorders the conjuncts of a filter, so one that can fail is put under those before it. */
    String condition(Expression condition) {
        List<String> free = new ArrayList<>();
        StringBuilder guarded = new StringBuilder();
        List<Expression> parts = Scalars.conjuncts(condition);
        boolean needsGuard = false;
        for (Expression part : parts) {
            String sql = print(part);
            boolean isFree = guarded.isEmpty() || !Fallibility.canFail(part);
            if (isFree) {
                free.add(sql);
            }
            needsGuard |= !isFree;
            guarded.append(" WHEN ").append(sql).append(" IS NOT TRUE THEN false");
        }
        if (needsGuard) {
            free.add("CASE" + guarded + " ELSE true END");
        }
        return free.isEmpty() ? "true" : String.join(" AND ", free);
    }

    static String member(String json, String key, LogicalType type) {
        return Representation.ofJson(
                "json_extract_string(" + json + ", '/' || replace(replace(" + key + ", '~', '~0'), '/', '~1'))", type);
    }

    private String builtIn(Call call) {
        if (kernels.concatenates(call)) {
            return kernels.print(call, this::print);
        } else if (call.calls(CatalogValues.CALL)) {
            return macro(call);
        }
        String name = Scalars.operator(call);
        List<String> operands = map(call.operands(), this::print);
        String list = String.join(", ", operands);
        LogicalType type = call.type();
        return switch (name) {
            case "AND", "OR" -> connected(call, operands);
            case "=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "IS NOT DISTINCT FROM", "||", "LIKE" ->
                infix(name, operands);
            case "IS NULL", "IS NOT NULL", "IS TRUE", "IS NOT TRUE", "IS FALSE", "IS NOT FALSE" ->
                "(" + list + " " + name + ")";
            case "NOT" -> "(NOT " + list + ")";
            case "+", "-", "*", "/", "MOD" ->
                cast(operands.size() == 1 ? name + " " + list : arithmetic(call, operands), type);
            case "CAST" -> cast(list, type);
            case "CASE" ->
                IntStream.range(0, operands.size())
                        .mapToObj(i -> (i == operands.size() - 1 ? " ELSE " : i % 2 == 0 ? " WHEN " : " THEN ")
                                + operands.get(i))
                        .collect(Collectors.joining("", "(CASE", " END)"));
            case "COALESCE", "GREATEST", "LEAST", "CONCAT", "POWER" -> name + "(" + list + ")";
            case "CHAR_LENGTH" -> cast("length(" + list + ")", type);
            case "ARRAY" -> cast("[" + list + "]", type);
            case "ROW" ->
                "json_object("
                        + String.join(
                                ", ",
                                Lists.zip(
                                        ((RowType) type).getFields(),
                                        operands,
                                        (field, value) -> Token.literal(field.getName()) + ", "
                                                + Representation.asJson(value, field.getType())))
                        + ")::VARCHAR";
            case "ITEM" ->
                operand(call, 0).type() instanceof ArrayType
                        ? "list_extract(" + operands.get(0) + ", greatest(" + operands.get(1) + ", 0))"
                        : member(
                                operands.get(0),
                                "json_extract_string("
                                        + Representation.asJson(
                                                operands.get(1),
                                                operand(call, 1).type()) + ", '$')",
                                type);
            case "ONLY_VALUE" -> "only_value(" + list + ")";
            case BoundRead.SESSION_VALUE, BoundRead.SESSION_CALL -> kernels.print(call, this::print);
            case "RAND" -> "random()";
            case "UUID" -> "uuid()::VARCHAR";
            default ->
                throw new UnprintableException("The function " + call.function().displayName());
        };
    }

    private String macro(Call call) {
        macros += copies;
        if (macros > MAX_MACROS) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "the query calls too many functions of the catalog, or they are nested too deeply",
                    "Split the query.");
        }
        copies *= MACRO_COPIES;
        List<String> arguments = map(call.operands().subList(1, call.operands().size()), this::print);
        copies /= MACRO_COPIES;
        return cast(((Literal) operand(call, 0)).value() + "(" + String.join(", ", arguments) + ")", call.type());
    }

    private static String infix(String symbol, List<String> operands) {
        return "(" + String.join(" " + symbol + " ", operands) + ")";
    }

    /** An operand that can fail is evaluated only if those before it have not decided. */
    private static String connected(Call call, List<String> operands) {
        String name = Scalars.operator(call);
        if (call.operands().stream().skip(1).noneMatch(Fallibility::canFail)) {
            return infix(name, operands);
        }
        boolean decisive = name.equals("OR");
        return operands.stream()
                .limit(operands.size() - 1L)
                .map(each -> " WHEN " + each + " IS " + decisive + " THEN " + decisive)
                .collect(Collectors.joining("", "(CASE", " ELSE " + infix(name, operands) + " END)"));
    }

    private static String arithmetic(Call call, List<String> operands) {
        String name = Scalars.operator(call);
        if (call.type().is(LogicalTypeFamily.TIMESTAMP)) {
            String time = operands.get(0);
            return Representation.ifInfinite(time, call.type(), time, time + " " + name + " 1000 * " + operands.get(1));
        } else if (call.type() instanceof DecimalType result) {
            // DuckDB keeps the result of two short decimals at 18 digits.
            return infix(
                    name,
                    Lists.zip(
                            operands,
                            call.operands(),
                            (sql, value) -> cast(
                                    sql,
                                    new DecimalType(result.getPrecision(), LogicalTypeChecks.getScale(value.type())))));
        }
        // In DuckDB, the least integer modulo -1 overflows.
        return name.equals("MOD")
                ? operands.get(0) + " % CAST(" + operands.get(1) + " AS HUGEINT)"
                : infix(name, operands);
    }
}
