package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.concat;

import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.planner.functions.InlineFunctions;
import io.millrace.planner.functions.KernelModule;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.DefinitionBinder;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.FunctionBodies;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The functions in SQL and the types that statements of either dialect have defined. */
public final class SqlFunctions {
    private final FlinkEnvironment flink;
    private final Function<SqlStatement, InlineFunction> ofFlink;
    private final InlineFunctions functions = new InlineFunctions();

    private final KernelModule kernels = new KernelModule();

    private UserTypes types = UserTypes.NONE;

    private PostgresFunctions ofPostgres = PostgresFunctions.NONE;

    /** @param ofFlink reads a definition in Flink's dialect */
    SqlFunctions(FlinkEnvironment flink, Function<SqlStatement, InlineFunction> ofFlink) {
        this.flink = flink;
        this.ofFlink = ofFlink;
    }

    public InlineFunctions inline() {
        return functions;
    }

    /** Lets Flink's validator know the kernels that a statement names. */
    public void declareKernels(SqlStatement statement) {
        kernels.declare(statement.tokens(), flink);
        statement.members().forEach(member -> kernels.declare(member.tokens(), flink));
    }

    FlinkCatalog.Session session() {
        return FlinkCatalog.Session.of(flink, functions, ofPostgres, types);
    }

    /** Lets Flink's dialect read a table's generated columns and its watermark. */
    void declareKernels(DeclaredTable table) {
        Stream.concat(
                        table.columns().stream()
                                .filter(TableColumn.Computed.class::isInstance)
                                .map(column -> ((TableColumn.Computed) column).text()),
                        Stream.ofNullable(table.watermark()).map(WatermarkDeclaration::text))
                .forEach(text -> kernels.declare(SqlLexer.tokens(text, 0), flink));
    }

    /** In lower case. */
    List<String> names() {
        return concat(functions.all().keySet(), ofPostgres.byName().keySet());
    }

    /** Runs a statement if it creates or drops a function in SQL or a type; returns whether it did. */
    boolean define(SqlStatement statement) {
        if (TypeStatements.covers(statement)) {
            types = TypeStatements.apply(types, statement);
            return true;
        } else if (InlineFunctions.isDefinition(statement)) {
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
        String name = statement.definedName().orElseThrow();
        Statement.CreateFunction definition = statement.dialect() == SqlDialect.POSTGRES
                ? (Statement.CreateFunction) PostgresStatements.parse(statement)
                : null;
        boolean isOverload = definition != null && !ofPostgres.named(name).isEmpty() && !ofPostgres.has(definition);
        boolean exists =
                functions.find(name).isPresent() || !ofPostgres.named(name).isEmpty();
        if (exists && !isOverload && !statement.hasLeading("REPLACE")) {
            if (statement.hasLeading("IF")) {
                return;
            }
            throw functionError(
                    statement,
                    "is defined twice",
                    "Only functions in PostgreSQL's dialect can be overloaded, by the types of their parameters.");
        } else if (definition == null) {
            addInline(ofFlink.apply(statement));
            ofPostgres = ofPostgres.without(name);
            return;
        }
        PostgresFunctions all = ofPostgres.with(definition);
        if (all.named(name).size() > 1) {
            functions.addUnavailable(
                    statement,
                    functionError(
                            statement,
                            "is overloaded, so only a query in PostgreSQL's dialect can call it",
                            "Call it in a view, and read that."));
        } else {
            try {
                addInline(PostgresStatements.placed(
                        statement, () -> new DefinitionBinder(FlinkCatalog.of(session())).function(definition)));
            } catch (SqlError e) {
                if (!dependsOnCaller(statement, definition)) {
                    throw e;
                }
                functions.addUnavailable(statement, e);
            }
        }
        ofPostgres = all;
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
                                || (!ofPostgres.named(used.text()).isEmpty()
                                        && functions.find(used.text()).isEmpty()));
    }

    private void addInline(InlineFunction function) {
        kernels.declare(SqlLexer.tokens(function.body(), 0), flink);
        functions.add(function);
    }

    private static SqlError functionError(SqlStatement statement, String problem, String hint) {
        return SqlError.in(
                statement,
                statement.definedPath().orElseThrow().last(),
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
        ofPostgres = ofPostgres.without(name);
        return functions.drop(name);
    }
}
