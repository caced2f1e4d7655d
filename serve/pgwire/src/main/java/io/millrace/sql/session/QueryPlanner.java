package io.millrace.sql.session;

import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Kind;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.exec.Parameters;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.TypedColumns;
import io.millrace.sql.plan.UnprintableException;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.SqlType;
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
    private static final PlanCache.Fact<Boolean> APPLIES = new PlanCache.Fact<>("applies");
    private static final PlanCache.Fact<Boolean> NEEDS_ENGINE = new PlanCache.Fact<>("needs the engine");
    private static final PlanCache.Fact<List<@Nullable Type>> GENERIC_TYPES =
            new PlanCache.Fact<>("types of a generic plan");

    private final Session session;
    private final List<Token> query;
    private final String text;
    private final QuerySyntax syntax;
    private final List<@Nullable SqlType> declared;
    private final Mode mode;
    private PlanCache.@Nullable Statement cached;

    /** What is bound. */
    enum Mode {
        AS_WRITTEN,
        /** A form of the query in {@link NeutralSyntax}. */
        NEUTRAL,
        /** The same, with nothing but equalities. */
        LOOKUP
    }

    /** @param parameters none unless the plan is generic */
    record Choice(ReadPlan plan, List<@Nullable Object> parameters) {}

    /** @param declared null for a parameter whose use decides */
    QueryPlanner(Session session, List<Token> query, List<@Nullable SqlType> declared) {
        this.session = session;
        this.query = query;
        this.syntax = new QuerySyntax(query);
        this.text = syntax.text();
        this.declared = new ArrayList<>(declared);
        this.mode = Mode.AS_WRITTEN;
    }

    /** For the one neutral form of a query. */
    QueryPlanner(QueryPlanner written, Query neutral, Mode mode) {
        this.session = written.session;
        this.query = written.query;
        this.syntax = new QuerySyntax(neutral);
        this.text = written.text;
        this.declared = written.declared;
        this.mode = mode;
    }

    /** The binder's type for one that a client has declared. */
    private static Type typeOf(SqlType declared) {
        Type element = Type.of(
                switch (declared.base()) {
                    case VARCHAR, NAME, CHAR, INT2VECTOR -> Kind.TEXT;
                    case OID -> Kind.INT8;
                    default -> Kind.valueOf(declared.base().name());
                });
        return declared.isArray() ? element.array() : element;
    }

    /** What is known about the query under the present catalog and settings. */
    PlanCache.Statement cached() {
        PlanCache.Scope scope = session.planScope(query);
        if (cached == null || !cached.isValidIn(scope)) {
            cached = session.database()
                    .plans()
                    .statement(new PlanCache.Key(text, declared, mode != Mode.AS_WRITTEN, scope));
        }
        return cached;
    }

    /** Whether the query is in PostgreSQL's dialect. */
    boolean applies() {
        return session.relations().isPostgres()
                || session.tables().clientTypes() == ClientTypes.POSTGRES
                || types().collations().isDefaultDefined()
                || cached().get(
                                APPLIES,
                                () -> new TypedColumns(query, namedTables()).hasStrictType()
                                        || query.stream()
                                                .anyMatch(token -> token.isName()
                                                        && session.relations().needsExpansion(token.text()))
                                        || EngineQuery.calls(query, catalog()::isPython));
    }

    /**
     * A plan that tells the types of the columns and parameters.
     *
     * @throws SqlFailure if a view could not have the query, as all methods that plan do
     */
    ReadPlan describe() {
        return declared.isEmpty() ? choose(List.of()).plan : custom(Collections.nCopies(declared.size(), null));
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
                    return new Choice(generic, parameters.values());
                }
            }
        } catch (SqlFailure e) {
            // The query needs the value of a parameter, or the custom plan has the same error.
        }
        return new Choice(custom(texts), List.of());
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
        declared.forEach(
                type -> types.add(type == null || (convertsText && isText(typeOf(type))) ? null : typeOf(type)));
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
    ReadPlan custom(List<@Nullable String> texts) {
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
        if (!needsEngine()) {
            ReadPlan plan = new ReadPlan(syntax, catalog(), arguments, false, this::served);
            if (mode != Mode.AS_WRITTEN || isPrintable(plan)) {
                return plan;
            }
        }
        EngineQuery engine = EngineQuery.of(
                query,
                arguments,
                view -> session.relations()
                        .compute(
                                view,
                                session.names().path(),
                                session.settings().zone(),
                                session.rights().now()));
        ReadCatalog catalog = catalog();
        catalog.add(engine.result());
        return new ReadPlan(new QuerySyntax(engine.outer()), catalog, arguments, false, this::served);
    }

    private boolean isPrintable(ReadPlan plan) {
        try {
            var unused = session.database().print(plan);
            return true;
        } catch (UnprintableException e) {
            return false;
        }
    }

    boolean needsEngine() {
        return needsEngine(cached());
    }

    private boolean needsEngine(PlanCache.Statement known) {
        return mode == Mode.AS_WRITTEN
                && known.get(NEEDS_ENGINE, () -> EngineQuery.isOne(query, catalog()::needsEngine));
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
        if (mode == Mode.LOOKUP) {
            catalog.readUnknownKeysAsText();
        }
        return catalog;
    }

    private Optional<TableMoment> served(String name) {
        return session.transaction().keepsMoment()
                ? Optional.ofNullable(session.context(query).tables().get(name))
                : session.tables().present(name);
    }

    private Optional<TableDescriptor> table(String name) {
        return served(name)
                .map(TableMoment::descriptor)
                .or(() -> servedTables()
                        .filter(table -> GeneratedKey.relation(table).equals(name))
                        .findFirst())
                .or(() -> mode == Mode.AS_WRITTEN ? unserved(name) : Optional.empty());
    }

    /** As the transaction sees them. */
    Stream<TableDescriptor> servedTables() {
        return session.transaction().keepsMoment()
                ? session.context(query).tables().values().stream().map(TableMoment::descriptor)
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
            return Optional.empty(); // its message quotes the project's SQL, which only operators may see
        }
        return relation.get().map(ProjectRelations.Relation::descriptor);
    }

    /** The tables, views and sources that the query names. */
    List<TableDescriptor> namedTables() {
        return Stream.concat(
                        session.tables().descriptors().filter(table -> SqlTables.isNamed(table.name(), query)),
                        session.relations().list().stream()
                                .filter(each -> !each.kind().isServed() && SqlTables.isNamed(each.name(), query))
                                .flatMap(each -> unserved(each.name()).stream()))
                .toList();
    }
}
