package io.millrace.sql.edit;

import io.millrace.sql.duck.Arguments;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes {@link RowExpression}s of the expressions in one execution of a statement. Parameters and most literals become inputs, so statements
 * that differ only in their values share the compiled code.
 */
public final class Operands {
    private static final Set<String> OPERATORS =
            Set.of("+", "-", "*", "/", "%", "||", "=", "<>", "!=", "<", "<=", ">", ">=");
    private static final Set<String> WITH_VALUES = Set.of(
            "in", "coalesce", "greatest", "least", "nullif", "array", "cast", "lower", "upper", "md5", "to_timestamp");
    private static final int MAX_DIGITS = 38;
    private static final int DIGITS_OF_LONG = 18;
    private static final int MAX_TOKENS = 500;
    private static final String UNTYPED = "";

    private final TableRules rules;
    private final Parameters parameters;
    private final ZoneId zone;

    /** @param declared the types that the client has named */
    public record Parameters(List<@Nullable SqlType> declared, List<SqlType> types, List<@Nullable Object> values) {
        public static final Parameters NONE = new Parameters(List.of(), List.of(), List.of());
    }

    /** @param type see {@link RowExpression.Shape#parameters} */
    private record Constant(@Nullable Object value, String type) {}

    public Operands(TableRules rules, Parameters parameters, ZoneId zone) {
        this.rules = rules;
        this.parameters = parameters;
        this.zone = zone;
    }

    /** Empty if only DuckDB can compute it. */
    public Optional<RowExpression> condition(List<Token> tokens, List<String> rows) {
        return tokens.isEmpty() ? Optional.of((row, environment) -> true) : compile(tokens, rows, "BOOLEAN");
    }

    /** The same for the value of a column. */
    Optional<RowExpression> value(List<Token> tokens, List<String> rows, int column) {
        SqlType type = rules.encoding().type(column);
        Token first = tokens.get(0);
        Constant constant = tokens.size() == 1 ? constant(first) : null;
        if (tokens.size() == 1 && (first.is("null") || first.is("default"))) {
            return Optional.of((row, environment) -> null);
        } else if (constant != null
                && constant.value instanceof String text
                && (constant.type.equals(UNTYPED) || (type.base().isText() && !type.isArray()))) {
            return read(text, type);
        } else if (constant != null
                && (constant.value instanceof Integer || constant.value instanceof Long)
                && type.base().isWholeNumber()
                && !type.isArray()) {
            return read(String.valueOf(constant.value), type);
        }
        return compile(tokens, rows, resultType(column));
    }

    /** A plain text is fitted to its column when the row is completed. */
    private String resultType(int column) {
        SqlType type = rules.encoding().type(column);
        boolean isText =
                type.base().isText() && !type.isArray() && rules.column(column).equality() == TableRules.Equality.PLAIN;
        return isText ? "STRING" : rules.encoding().declaredType(column).replace(" NOT NULL", "");
    }

    /** The same for a value of a query's row. */
    Optional<RowExpression> assigned(int position, String type, int column) {
        String result = resultType(column);
        if (type.equals(result)) {
            return Optional.of((row, environment) -> row[position]);
        }
        return rules.compiler()
                .compile(new RowExpression.Shape("$1", List.of(), List.of(type), result))
                .map(compiled -> (row, environment) -> compiled.evaluate(new Object[] {row[position]}, environment));
    }

    public Parameters parameters() {
        return parameters;
    }

    private Optional<RowExpression> read(String text, SqlType type) {
        try {
            Object value = TextValues.read(text, type, zone);
            return Optional.of((row, environment) -> value);
        } catch (SqlFailure e) {
            return Optional.empty(); // DuckDB knows more spellings, and says where the mistake is
        }
    }

    private Optional<RowExpression> compile(List<Token> tokens, List<String> rows, String result) {
        if (tokens.size() > MAX_TOKENS) {
            return Optional.empty();
        }
        Optional<RowExpression> compiled =
                compile(tokens, rows, result, true).or(() -> compile(tokens, rows, result, false));
        // Drivers such as JDBC's declare each string as text, also for a uuid or an enum.
        return compiled.isPresent() || parameters.declared.isEmpty() || !rules.hasOwnTypes()
                ? compiled
                : new Operands(rules, new Parameters(List.of(), parameters.types, parameters.values), zone)
                        .compile(tokens, rows, result, true);
    }

    private Optional<RowExpression> compile(
            List<Token> tokens, List<String> rows, String result, boolean liftsLiterals) {
        StringBuilder sql = new StringBuilder();
        List<String> types = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        // For each open bracket, whether it holds plain values. Others may need constants, such as the precision of a
        // type.
        Deque<Boolean> holdsValues = new ArrayDeque<>(List.of(true));
        for (Tokens in = new Tokens(tokens); !in.isAtEnd(); ) {
            Token before = in.peek(-1);
            Token token = in.next();
            if (token.is("(") || token.is("[")) {
                holdsValues.push(!before.isName() || before.isOneOf(WITH_VALUES));
            } else if (token.is(")") || token.is("]")) {
                holdsValues.pop();
            }
            boolean isLifted = token.kind() == Token.Kind.PARAMETER
                    || (liftsLiterals
                            && (token.kind() == Token.Kind.NUMBER || token.kind() == Token.Kind.STRING)
                            && (before.isOneOf(OPERATORS)
                                    || (holdsValues.getFirst()
                                            && (before.kind() == Token.Kind.END
                                                    || before.is("(")
                                                    || before.is("[")
                                                    || before.is(",")))));
            Constant constant = isLifted ? constant(token) : null;
            if (token.is("select") || (isLifted && constant == null)) {
                return Optional.empty();
            } else if (constant == null) {
                sql.append(token.sql()).append(' ');
            } else {
                types.add(constant.type);
                values.add(constant.value);
                sql.append('$').append(types.size()).append(' ');
            }
        }
        int width = rows.size() * rules.encoding().width();
        return rules.compiler()
                .compile(new RowExpression.Shape(sql.toString(), rows, types, result))
                .map(compiled -> (row, environment) -> {
                    @Nullable Object[] inputs = Arrays.copyOf(row, width + values.size());
                    for (int i = 0; i < values.size(); i++) {
                        inputs[width + i] = values.get(i);
                    }
                    return compiled.evaluate(inputs, environment);
                });
    }

    /** Null unless it is a literal or parameter that has a type in plans. */
    private @Nullable Constant constant(Token token) {
        return switch (token.kind()) {
            case STRING -> new Constant(token.text(), UNTYPED);
            case NUMBER -> number(token.text());
            case PARAMETER -> parameter(token.parameter());
            default -> null;
        };
    }

    private static @Nullable Constant number(String digits) {
        try {
            BigDecimal value = new BigDecimal(digits);
            if (value.scale() != 0
                    || value.precision() > DIGITS_OF_LONG
                    || !digits.chars().allMatch(Character::isDigit)) {
                return decimal(value);
            }
            return new Constant(value.longValue(), value.longValue() <= Integer.MAX_VALUE ? "INT" : "BIGINT");
        } catch (NumberFormatException e) {
            return null; // such as 0xff
        }
    }

    private static @Nullable Constant decimal(BigDecimal value) {
        int scale = Math.max(0, value.scale());
        long digits = Math.max(1, (long) value.precision() - value.scale()) + scale;
        return digits > MAX_DIGITS ? null : new Constant(value, "DECIMAL(" + digits + ", " + scale + ")");
    }

    private @Nullable Constant parameter(int index) {
        SqlType type = parameters.types.get(index);
        Object value = parameters.values.get(index);
        boolean isDeclared = index < parameters.declared.size() && parameters.declared.get(index) != null;
        String name = switch (type.base()) {
            case BOOL -> "BOOLEAN";
            case INT2 -> "SMALLINT";
            case INT4 -> "INT";
            case INT8, OID -> "BIGINT";
            case FLOAT4 -> "FLOAT";
            case FLOAT8 -> "DOUBLE";
            case BYTEA -> "BYTES";
            case DATE -> "DATE";
            case TIME -> "TIME(3)";
            case TIMESTAMP -> "TIMESTAMP(6)";
            case TIMESTAMPTZ -> "TIMESTAMP_LTZ(6)";
            default -> isDeclared && type.base().isText() ? "STRING" : UNTYPED;
        };
        if (value instanceof String text && text.indexOf(0) >= 0) {
            return null;
        } else if (value instanceof BigDecimal decimal) {
            return decimal(decimal);
        } else if (name.equals(UNTYPED)) {
            return new Constant(value == null ? null : Arguments.text(value, type), UNTYPED);
        }
        return new Constant(value, type.isArray() ? "ARRAY<" + name + ">" : name);
    }
}
