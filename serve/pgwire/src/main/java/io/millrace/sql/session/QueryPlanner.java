package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.base.CpuShares;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.exec.DirectPlan;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.Parameters;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.UnprintableException;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Binds one query as a view would be bound, and keeps its plans in the {@link PlanCache}. A generic plan serves all values of the parameters. DuckDB gets a
 * custom plan, in which they are constants.
 */
final class QueryPlanner {
    private static final PlanCache.Fact<Boolean> NEEDS_ENGINE = new PlanCache.Fact<>("needs the engine");
    private static final PlanCache.Fact<List<@Nullable Type>> GENERIC_TYPES =
            new PlanCache.Fact<>("types of a generic plan");

    private final Session session;
    /** See {@link SchemaNames#in}. */
    private final List<String> names;

    private final QuerySyntax syntax;
    private final List<@Nullable SqlType> declared;
    private PlanCache.@Nullable Statement cached;

    /** @param parameters none unless the plan is generic */
    record Choice(ReadPlan plan, List<@Nullable String> texts, List<@Nullable Object> parameters) {
        /** The names of those that it reads. */
        List<String> tables() {
            return map(plan.tables(), TableDescriptor::name);
        }
    }

    /**
     * @param query the client's statement, which names the tables
     * @param declared null for a parameter whose use decides
     */
    QueryPlanner(Session session, List<Token> query, QuerySyntax syntax, List<@Nullable SqlType> declared) {
        this.session = session;
        this.names = session.names().in(query);
        this.syntax = syntax;
        this.declared = new ArrayList<>(declared);
    }

    /** See {@link SchemaNames#in}. */
    List<String> names() {
        return names;
    }

    /** What is known about the query under the present catalog and settings. */
    PlanCache.Statement cached() {
        PlanCache.Scope scope = session.planScope(names);
        if (cached == null || !cached.isValidIn(scope)) {
            cached = session.database()
                    .plans()
                    .statement(new PlanCache.Key(syntax.text(), syntax.targets(), declared, scope));
        }
        return cached;
    }

    /**
     * A plan that tells the types of the columns and parameters.
     *
     * @throws SqlFailure if a view could not have the query, as all methods that plan do
     */
    ReadPlan describe() {
        return declared.isEmpty() ? choose(List.of()).plan : custom(Collections.nCopies(declared.size(), null));
    }

    /** The values of parameters in PostgreSQL's text format. */
    static List<@Nullable String> texts(List<@Nullable Object> values, List<SqlType> types) {
        List<@Nullable String> texts = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            Object value = values.get(i);
            texts.add(value == null ? null : TextValues.ofParameter(value, types.get(i)));
        }
        return texts;
    }

    /** The generic plan if it can run directly, and otherwise a custom one. */
    Choice choose(List<@Nullable String> texts) {
        PlanCache.Statement known = cached();
        try {
            if (!needsEngine(known)) {
                List<BoundRead.Argument> arguments = arguments(texts, known.get(GENERIC_TYPES, this::genericTypes));
                Parameters parameters =
                        Parameters.of(arguments, session.settings().zone(), types());
                ReadPlan generic = parameters == null
                        ? null
                        : known.plan(
                                parameters.types(),
                                texts,
                                () -> new ReadPlan(syntax, catalog(), arguments, true, this::served));
                if (parameters != null && generic != null && generic.direct() != null) {
                    return new Choice(generic, texts, parameters.values());
                }
            }
        } catch (SqlFailure e) {
            // The query needs the value of a parameter, or the custom plan has the same error.
        }
        return new Choice(custom(texts), texts, List.of());
    }

    /** Runs a plan directly if it touches few rows, and otherwise in DuckDB. */
    Rows run(Choice choice, Explain explain, List<ResultColumn> columns, QueryContext ofSession, GivenRows given) {
        ReadEnvironment environment =
                ofSession.forViewsOf(choice.plan).environment(choice.parameters, names, session.functions(), given);

        DirectPlan direct = choice.plan.direct();
        if (direct != null && !session.settings().get(Settings.DIRECT_READS).equals("off")) {
            Rows rows = explain == Explain.NO ? direct.run(environment, columns) : null;
            List<String> lines = explain == Explain.NO ? null : direct.explain(environment, explain == Explain.ANALYZE);
            if (rows != null) {
                CpuShares.ofProcess().noteUrgent();
                return rows;
            } else if (lines != null) {
                return Rows.ofLines(columns, lines);
            }
        }
        return session.database()
                .run(direct == null ? choice.plan : custom(choice.texts), explain, environment, columns, ofSession);
    }

    /** The digits of a numeric parameter are not known when the query is described, so those of a result cannot be told. */
    static List<ResultColumn> columns(ReadPlan plan, List<SqlType> parameters) {
        return parameters.stream().noneMatch(type -> type.base() == BaseType.NUMERIC)
                ? plan.columns()
                : map(
                        plan.columns(),
                        column -> new ResultColumn(column.name(), column.type().withoutDigits()));
    }

    /** Fills in the types of the parameters whose use tells them. */
    void inferTypes(List<@Nullable SqlType> types) {
        if (!types.contains(null)) {
            return;
        }
        describe().bound().parameterTypes().forEach((position, type) -> {
            if (types.get(position) == null) {
                boolean isOfBytes =
                        type.kind() == Kind.ARRAY && type.element().kind() == Kind.BYTEA; // a result would be JSON
                types.set(
                        position,
                        isOfBytes
                                ? BaseType.BYTEA.single().array()
                                : SqlType.of(type).withoutDigits());
            }
        });
    }

    private List<@Nullable Type> genericTypes() {
        List<@Nullable Type> types = declaredTypes(false);
        if (types.stream().anyMatch(type -> type == null || isText(type))) {
            ReadPlan described = describe();
            types = described.argumentTypes();
            described.bound().parameterTypes().forEach(types::set);
        }
        return types;
    }

    private List<@Nullable Type> declaredTypes(boolean convertsText) {
        List<@Nullable Type> types = new ArrayList<>();
        declared.forEach(type -> types.add(type == null || (convertsText && isText(type.type())) ? null : type.type()));
        return types;
    }

    private static boolean isText(@Nullable Type type) {
        return Type.TEXT.equals(type) || Type.TEXT.array().equals(type);
    }

    private static List<BoundRead.Argument> arguments(List<@Nullable String> texts, List<@Nullable Type> types) {
        List<BoundRead.Argument> arguments = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            arguments.add(new BoundRead.Argument(texts.get(i), types.get(i)));
        }
        return arguments;
    }

    /** @param texts the values of the parameters */
    private ReadPlan custom(List<@Nullable String> texts) {
        return cached().plan(null, texts, () -> {
            try {
                return bind(arguments(texts, declaredTypes(false)));
            } catch (SqlFailure e) {
                if (declaredTypes(false).equals(declaredTypes(true))) {
                    throw e;
                }
                // Drivers such as JDBC's declare each string as text, also for a uuid or a date.
                return bind(arguments(texts, declaredTypes(true)));
            }
        });
    }

    private ReadPlan bind(List<BoundRead.Argument> arguments) {
        if (!needsEngine(cached())) {
            ReadPlan plan = new ReadPlan(syntax, catalog(), arguments, false, this::served);
            if (isPrintable(plan)) {
                return plan;
            }
        }
        if (syntax.given().isPresent()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "ON CONFLICT, RETURNING and the WHERE of COPY cannot have what only the engine computes, such as a function in Java");
        }
        EngineQuery engine = EngineQuery.of(
                syntax.tokens(),
                arguments,
                view -> session.relations()
                        .compute(
                                view,
                                session.names().path(),
                                session.settings().zone(),
                                session.rights().now()));
        ReadCatalog catalog = catalog();
        catalog.add(engine.result());
        return new ReadPlan(syntax.replacedBy(engine.outer()), catalog, arguments, false, this::served);
    }

    private boolean isPrintable(ReadPlan plan) {
        try {
            var unused = session.database().print(plan);
            return true;
        } catch (UnprintableException e) {
            return false;
        }
    }

    private boolean needsEngine(PlanCache.Statement known) {
        return known.get(NEEDS_ENGINE, () -> EngineQuery.isOne(syntax.tokens(), catalog()::needsEngine));
    }

    private UserTypes types() {
        return session.relations().definitions().types();
    }

    private ReadCatalog catalog() {
        ReadCatalog catalog = new ReadCatalog(
                session.relations().definitions(),
                this::table,
                session.names().path(),
                session.transaction().startTime().atZone(session.settings().zone()));
        catalog.suggest(() -> Stream.concat(
                        servedTables().map(TableDescriptor::name),
                        session.relations().list().stream().map(ProjectRelations.Relation::name))
                .distinct()
                .toList());
        return catalog;
    }

    private Optional<TableMoment> served(String name) {
        return session.transaction().keepsMoment()
                ? Optional.ofNullable(session.context(names).tables().get(name))
                : session.tables().present(name);
    }

    private Optional<TableDescriptor> table(String name) {
        return served(name)
                .map(TableMoment::descriptor)
                .or(() -> servedTables()
                        .filter(table -> GeneratedKey.relation(table).equals(name))
                        .findFirst())
                .or(() -> syntax.given().filter(given -> given.name().equals(name)))
                .or(() -> unserved(name));
    }

    /** As the transaction sees them. */
    private Stream<TableDescriptor> servedTables() {
        return session.transaction().keepsMoment()
                ? session.context(names).tables().values().stream().map(TableMoment::descriptor)
                : session.tables().descriptors();
    }

    private Optional<TableDescriptor> unserved(String name) {
        ProjectRelations project = session.relations();
        Supplier<Optional<ProjectRelations.Relation>> relation = () -> project.list().stream()
                .filter(each -> each.name().equals(name) && !each.kind().isServed())
                .findFirst();
        try {
            relation.get().ifPresent(found -> project.describe(name, true));
        } catch (SqlFailure e) {
            boolean isOperator = session.rights().now().isOperator(); // its message quotes the project's SQL
            throw new SqlFailure(
                    e.state(),
                    "\"" + name + "\" cannot be read" + (isOperator ? ": " + e.getMessage() : ""),
                    isOperator ? e.hint() : "An operator sees why.");
        }
        return relation.get().map(ProjectRelations.Relation::descriptor);
    }
}
