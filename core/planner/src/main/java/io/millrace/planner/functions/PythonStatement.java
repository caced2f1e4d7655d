package io.millrace.planner.functions;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.python.ArrowTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

    /** The words that can follow the type of the result. */
    private static final Set<String> CLAUSES =
            Set.of("AS", "STRICT", "RETURNS", "LANGUAGE", "CALLED", "IMMUTABLE", "STABLE", "VOLATILE", "PARALLEL");

    /** @param result for a table function, the type of its rows */
    public record Signature(List<RowType.RowField> parameters, LogicalType result, boolean isTable) {
        /** With the name that Flink gives a single column; PostgreSQL's dialect replaces it by the table's. */
        static Signature setOf(List<RowType.RowField> parameters, LogicalType column) {
            return new Signature(parameters, column instanceof RowType ? column : RowType.of(column), true);
        }
    }

    /** @throws SqlError at what is wrong */
    public static PythonStatement parse(SqlStatement statement) {
        return statement.placed(new Parser(statement)::parse);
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
        private final Tokens in;

        Parser(SqlStatement statement) {
            this.statement = statement;
            this.in = statement.afterName();
        }

        PythonStatement parse() {
            Signature signature = in.is("(") ? signature() : null;
            Token target = null;
            boolean isStrict = false;
            while (!in.isAtEnd() || target == null) {
                if (target == null && in.accept("AS")) {
                    require(in.peek().isString(), "a string");
                    target = in.take();
                } else if (in.accept("STRICT") || in.accept("RETURNS", "NULL", "ON", "NULL", "INPUT")) {
                    isStrict = true;
                } else if (in.accept("LANGUAGE")) {
                    require(in.peek().value().equalsIgnoreCase("python"), "python");
                    var unused = in.take();
                } else {
                    // Results are recorded whatever a function claims, so its volatility makes no difference.
                    require(
                            in.acceptAny("IMMUTABLE", "STABLE", "VOLATILE")
                                    || in.accept("PARALLEL", "SAFE")
                                    || in.accept("CALLED", "ON", "NULL", "INPUT"),
                            target == null ? "AS" : "the end of the statement");
                }
            }
            if (signature == null && !target.value().matches("(?U)\\w+(\\.\\w+)+")) {
                throw target.at()
                        .error(
                                "'" + target.value() + "' is not of the form module.function",
                                "The name of a Python file can have only letters, digits and underscores.");
            }
            return new PythonStatement(target, signature, isStrict);
        }

        private Signature signature() {
            List<RowType.RowField> parameters = fields();
            require(in.accept("RETURNS"), "RETURNS");
            if (in.accept("TABLE")) {
                require(in.is("(") && !in.is("(", ")"), "a list of columns");
                return new Signature(parameters, new RowType(fields()), true);
            }
            boolean isSet = in.accept("SETOF");
            List<Token> type = in.until(CLAUSES);
            require(!type.isEmpty(), "a type");
            return isSet ? Signature.setOf(parameters, typeOf(type)) : new Signature(parameters, typeOf(type), false);
        }

        private List<RowType.RowField> fields() {
            Token open = in.peek();
            List<RowType.RowField> fields = new ArrayList<>();
            for (List<Token> part : Brackets.splitDeclarations(in.inBrackets())) {
                if (part.isEmpty()) {
                    throw open.at().error("A list of names and types is expected here", FORM);
                }
                RowType.RowField field = field(part, fields.size());
                if (fields.stream().anyMatch(other -> other.getName().equals(field.getName()))) {
                    throw part.get(0).at().error("The name '" + field.getName() + "' is used twice", "Rename one.");
                }
                fields.add(field);
            }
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
                return type(statement.text(name), statement.dialect());
            } catch (IllegalArgumentException e) {
                throw SqlError.in(
                        statement,
                        name.get(0),
                        String.valueOf(e.getMessage()),
                        "Declare another type, such as text, and cast in the query.");
            }
        }

        private void require(boolean isThere, String what) {
            if (!isThere) {
                throw in.unexpected(what, FORM);
            }
        }
    }
}
