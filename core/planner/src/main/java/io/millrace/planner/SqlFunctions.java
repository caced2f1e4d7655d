package io.millrace.planner;

import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.planner.functions.HiddenFunctions;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.DefinitionBinder;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.FunctionBodies;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions in SQL and the types that statements of either dialect have defined. */
public final class SqlFunctions {
    private final FlinkEnvironment flink;
    private final Function<SqlStatement, InlineFunction> ofFlink;
    private final HiddenFunctions hidden;

    /** By their names in lower case. */
    private final Map<String, Defined> byName = new HashMap<>();

    private UserTypes types = UserTypes.NONE;

    /**
     * The functions of one name.
     *
     * @param overloads none if it is defined in Flink's dialect
     * @param inline null if only PostgreSQL's dialect can call it
     * @param obstacle then the error of a caller in Flink's
     */
    record Defined(
            List<SqlFunction> overloads,
            @Nullable InlineFunction inline,
            @Nullable SqlError obstacle) {
        static final Defined NONE = new Defined(List.of(), null, null);

        static Defined in(Map<String, Defined> all, String name) {
            return all.getOrDefault(name.toLowerCase(Locale.ROOT), NONE);
        }
    }

    /** @param ofFlink reads a definition in Flink's dialect */
    SqlFunctions(FlinkEnvironment flink, Function<SqlStatement, InlineFunction> ofFlink) {
        this.flink = flink;
        this.ofFlink = ofFlink;
        this.hidden = new HiddenFunctions(flink);
    }

    public HiddenFunctions hidden() {
        return hidden;
    }

    /**
     * The function that a call in Flink's dialect means.
     *
     * @throws SqlError if only PostgreSQL's dialect can call it
     */
    public Optional<InlineFunction> called(String name) {
        Defined function = Defined.in(byName, name);
        if (function.obstacle != null) {
            throw function.obstacle;
        }
        return Optional.ofNullable(function.inline);
    }

    FlinkCatalog.Session session() {
        return FlinkCatalog.Session.of(flink, Map.copyOf(byName), types);
    }

    /** Lets Flink's dialect read a table's generated columns and its watermark. */
    void declareKernels(DeclaredTable table) {
        Stream.concat(
                        table.columns().stream()
                                .filter(TableColumn.Computed.class::isInstance)
                                .map(column -> ((TableColumn.Computed) column).text()),
                        Stream.ofNullable(table.watermark()).map(WatermarkDeclaration::text))
                .forEach(text -> hidden.declareKernels(SqlLexer.tokens(text)));
    }

    /** In lower case. */
    List<String> names() {
        return List.copyOf(byName.keySet());
    }

    /** Runs a statement if it creates or drops a function in SQL or a type; returns whether it did. */
    boolean define(SqlStatement statement) {
        if (statement.isAboutType()) {
            types = TypeStatements.apply(types, statement);
            return true;
        } else if (statement.isSqlFunction()) {
            defineFunction(statement);
            return true;
        }
        return statement.kind() == StatementKind.DROP
                && StatementNames.subject(statement)
                        .filter(subject -> subject.name().kind() == StatementNames.Kind.FUNCTION)
                        .map(subject -> dropFunction(subject.name().text()))
                        .orElse(false);
    }

    private void defineFunction(SqlStatement statement) {
        String name = statement.definedName().orElseThrow().toLowerCase(Locale.ROOT);
        List<SqlFunction> before = Defined.in(byName, name).overloads;
        Statement.CreateFunction definition =
                statement.dialect() == SqlDialect.POSTGRES ? (Statement.CreateFunction) statement.syntax() : null;
        List<SqlFunction> all =
                definition == null ? List.of() : SqlFunction.of(definition).addedTo(before);
        boolean isOverload = !before.isEmpty() && all.size() > before.size();
        if (byName.containsKey(name) && !isOverload && !statement.head().has("REPLACE")) {
            if (statement.head().isConditional()) {
                return;
            }
            throw functionError(
                    statement,
                    "is defined twice",
                    "Only functions in PostgreSQL's dialect can be overloaded, by the types of their parameters.");
        }
        Defined defined = definition == null
                ? new Defined(all, ofFlink.apply(statement), null)
                : bound(statement, definition, all);
        if (defined.inline != null) {
            hidden.declareKernels(SqlLexer.tokens(defined.inline.body()));
        }
        byName.put(name, defined);
    }

    private Defined bound(SqlStatement statement, Statement.CreateFunction definition, List<SqlFunction> overloads) {
        if (overloads.size() > 1) {
            return new Defined(
                    overloads,
                    null,
                    functionError(
                            statement,
                            "is overloaded, so only a query in PostgreSQL's dialect can call it",
                            "Call it in a view, and read that."));
        }
        try {
            return new Defined(
                    overloads,
                    statement.placed(() -> new DefinitionBinder(FlinkCatalog.of(session())).function(definition)),
                    null);
        } catch (SqlError e) {
            if (!dependsOnCaller(statement, definition)) {
                throw e;
            }
            return new Defined(overloads, null, e);
        }
    }

    /** A query in its own dialect binds such a body itself, so its errors are reported there. */
    private boolean dependsOnCaller(SqlStatement statement, Statement.CreateFunction definition) {
        return definition.needsCaller()
                || definition
                        .query()
                        .calls(definition.name().substring(definition.name().indexOf('.') + 1))
                || FunctionBodies.uses(statement).stream()
                        .map(StatementNames.Mention::name)
                        .anyMatch(used -> used.kind() == StatementNames.Kind.RELATION
                                || Defined.in(byName, used.text()).obstacle != null);
    }

    private static SqlError functionError(SqlStatement statement, String problem, String hint) {
        return SqlError.in(
                statement,
                statement.nameToken(),
                "Function '" + statement.definedName().orElseThrow() + "' " + problem,
                hint);
    }

    public UserTypes types() {
        return types;
    }

    void dropType(String name) {
        types = types.without(name);
    }

    /** Returns whether it was a function in SQL. */
    boolean dropFunction(String name) {
        return byName.remove(name.toLowerCase(Locale.ROOT)) != null;
    }
}
