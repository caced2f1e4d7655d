package io.millrace.planner.functions;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.python.ArrowTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/**
 * A {@code CREATE FUNCTION … LANGUAGE python}, in either dialect.
 *
 * @param target the string after {@code AS}: the code, or else {@code module.function}
 * @param signature null if the statement only names a function
 */
public record PythonStatement(Token target, @Nullable Signature signature, boolean isStrict) {
    private static final String FORM =
            "Write CREATE FUNCTION name(parameter type, …) RETURNS type LANGUAGE python AS $$ code $$.";
    private static final List<String> STRICT = List.of("STRICT", "RETURNS NULL ON NULL INPUT");

    /** Results are recorded whatever a function claims, so its volatility makes no difference. */
    private static final List<String> NEUTRAL =
            List.of("LANGUAGE PYTHON", "CALLED ON NULL INPUT", "IMMUTABLE", "STABLE", "VOLATILE", "PARALLEL SAFE");

    /** @param result for a table function, the type of its rows */
    public record Signature(List<RowType.RowField> parameters, LogicalType result, boolean isTable) {
        /** With the name that Flink gives a single column; PostgreSQL's dialect replaces it by the table's. */
        static Signature setOf(List<RowType.RowField> parameters, LogicalType column) {
            return new Signature(parameters, column instanceof RowType ? column : RowType.of(column), true);
        }
    }

    static boolean isInline(SqlStatement statement) {
        int open = InlineFunctions.open(statement);
        return open < statement.tokens().size() && statement.tokens().get(open).is("(");
    }

    /** @throws SqlError at what is wrong */
    public static PythonStatement parse(SqlStatement statement) {
        return new Parser(statement).parse();
    }

    /** @throws IllegalArgumentException if it is not a type that a function can have */
    static LogicalType type(String text, SqlDialect dialect) {
        try {
            return ArrowTypes.normalized(
                    dialect == SqlDialect.POSTGRES
                            ? UserTypes.NONE.resolve(TypeName.parse(text)).flink()
                            : LogicalTypeParser.parse(text, PythonStatement.class.getClassLoader()));
        } catch (Refusal | ValidationException e) {
            throw new IllegalArgumentException("'" + text + "' is not a built-in type", e);
        }
    }

    private static final class Parser {
        private final SqlStatement statement;
        private final List<Token> tokens;
        private int at;

        Parser(SqlStatement statement) {
            this.statement = statement;
            this.tokens = statement.tokens();
            this.at = InlineFunctions.open(statement);
        }

        PythonStatement parse() {
            Signature signature = isInline(statement) ? signature() : null;
            Token target = null;
            boolean isStrict = false;
            while (at < tokens.size() || target == null) {
                if (target == null && take("AS")) {
                    require(at < tokens.size() && tokens.get(at).kind() == Token.Kind.STRING, "A string");
                    target = tokens.get(at++);
                } else if (STRICT.stream().anyMatch(this::take)) {
                    isStrict = true;
                } else {
                    require(NEUTRAL.stream().anyMatch(this::take), target == null ? "AS" : "The end of the statement");
                }
            }
            if (signature == null && !target.value().matches("(?U)\\w+(\\.\\w+)+")) {
                throw SqlError.in(
                        statement,
                        target,
                        "'" + target.value() + "' is not of the form module.function",
                        "The name of a Python file can have only letters, digits and underscores.");
            }
            return new PythonStatement(target, signature, isStrict);
        }

        private Signature signature() {
            List<RowType.RowField> parameters = fields();
            require(take("RETURNS"), "RETURNS");
            if (take("TABLE")) {
                List<RowType.RowField> columns = fields();
                require(!columns.isEmpty(), "A column");
                return new Signature(parameters, new RowType(columns), true);
            }
            boolean isSet = take("SETOF");
            int start = at;
            while (at < tokens.size()
                    && !is("AS")
                    && Stream.concat(STRICT.stream(), NEUTRAL.stream()).noneMatch(this::is)) {
                at++;
            }
            require(at > start, "A type");
            LogicalType result = typeOf(tokens.subList(start, at));
            return isSet ? Signature.setOf(parameters, result) : new Signature(parameters, result, false);
        }

        private List<RowType.RowField> fields() {
            int close = InlineFunctions.close(tokens, at);
            require(is("(") && close < tokens.size(), "A list in parentheses");
            List<RowType.RowField> fields = new ArrayList<>();
            for (List<Token> part : InlineFunctions.split(tokens.subList(at + 1, close), true)) {
                require(!part.isEmpty(), "A list of names and types");
                RowType.RowField field = field(part, fields.size());
                if (fields.stream().anyMatch(other -> other.getName().equals(field.getName()))) {
                    throw SqlError.in(
                            statement, part.get(0), "The name '" + field.getName() + "' is used twice", "Rename one.");
                }
                fields.add(field);
            }
            at = close + 1;
            return fields;
        }

        private RowType.RowField field(List<Token> part, int position) {
            try {
                return new RowType.RowField("arg" + (position + 1), typeOf(part));
            } catch (SqlError e) {
                if (part.size() < 2 || !part.get(1).isLabel()) {
                    throw e;
                }
                return new RowType.RowField(part.get(0).value(), typeOf(part.subList(1, part.size())));
            }
        }

        private LogicalType typeOf(List<Token> name) {
            try {
                return type(InlineFunctions.text(statement, name), statement.dialect());
            } catch (IllegalArgumentException e) {
                throw SqlError.in(
                        statement,
                        name.get(0),
                        String.valueOf(e.getMessage()),
                        "Declare another type, such as text, and cast in the query.");
            }
        }

        private boolean is(String phrase) {
            String[] words = phrase.split(" ", -1);
            return at + words.length <= tokens.size()
                    && IntStream.range(0, words.length)
                            .allMatch(i -> tokens.get(at + i).value().equalsIgnoreCase(words[i]));
        }

        private boolean take(String phrase) {
            boolean matches = is(phrase);
            at += matches ? phrase.split(" ", -1).length : 0;
            return matches;
        }

        private void require(boolean isThere, String what) {
            if (!isThere) {
                throw SqlError.in(
                        statement, tokens.get(Math.min(at, tokens.size() - 1)), what + " is expected here", FORM);
            }
        }
    }
}
