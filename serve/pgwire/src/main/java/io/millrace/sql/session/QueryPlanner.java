package io.millrace.sql.session;

import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.value.Type;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.TypedColumns;
import io.millrace.sql.plan.UnprintableException;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds one query as a view would be bound. It does so for each run, because the arguments are constants of the plan. */
final class QueryPlanner {
    private final Session session;
    private final List<Token> statement;
    private final List<Token> explain;
    private final QuerySyntax syntax;

    /** Null for a parameter whose use decides. */
    private final List<@Nullable Type> types = new ArrayList<>();

    QueryPlanner(Session session, List<Token> statement, List<@Nullable SqlType> declared) {
        Tokens tokens = new Tokens(statement);
        var unused = tokens.take("explain") && (tokens.take("analyze") || tokens.take("(", "analyze", ")"));
        this.session = session;
        this.statement = statement;
        this.explain = statement.subList(0, statement.size() - tokens.rest().size());
        this.syntax = new QuerySyntax(tokens.rest());
        declared.forEach(type -> types.add(type == null ? null : PlannedRead.typeOf(type)));
    }

    /** Whether the binder gets the query first. */
    boolean applies() {
        return !DuckDatabase.hasOwnTemplate(statement)
                && (session.relations().isPostgres()
                        || session.tables().clientTypes() == ClientTypes.POSTGRES
                        || new TypedColumns(statement, namedTables()).hasStrictType()
                        || EngineQuery.calls(statement, catalog()::isPython));
    }

    /** The words before the query; none unless it is explained. */
    List<Token> explain() {
        return explain;
    }

    /**
     * @param texts the values of the parameters
     * @throws SqlFailure if a view could not have the query
     */
    PlannedRead plan(List<@Nullable String> texts) {
        try {
            return plan(texts, false);
        } catch (SqlFailure e) {
            if (types.stream().noneMatch(QueryPlanner::isText)) {
                throw e;
            }
            return plan(texts, true); // drivers such as JDBC's declare each string as text, also for a uuid or a date
        }
    }

    private static boolean isText(@Nullable Type type) {
        return Type.TEXT.equals(type) || Type.TEXT.array().equals(type);
    }

    private PlannedRead plan(List<@Nullable String> texts, boolean convertsText) {
        List<BoundRead.Argument> arguments = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            arguments.add(
                    new BoundRead.Argument(texts.get(i), convertsText && isText(types.get(i)) ? null : types.get(i)));
        }
        ReadCatalog catalog = catalog();
        if (!EngineQuery.isOne(statement, catalog::needsEngine)) {
            try {
                return new PlannedRead(session, syntax, catalog, arguments);
            } catch (UnprintableException e) {
                catalog = catalog(); // without the tables that the attempt has read
            }
        }
        EngineQuery query = EngineQuery.of(
                statement.subList(explain.size(), statement.size()), arguments, text -> session.relations()
                        .compute(
                                text,
                                session.names().path(),
                                session.settings().zone(),
                                session.rights().now()));
        catalog.add(query.result());
        return new PlannedRead(session, new QuerySyntax(query.outer()), catalog, arguments);
    }

    boolean needsEngine() {
        return EngineQuery.isOne(statement, catalog()::needsEngine);
    }

    /** Whether it names a part of PostgreSQL's catalog, which only DuckDB has. */
    boolean readsCatalog() {
        return statement.stream()
                .anyMatch(token -> token.isName()
                        && (token.text().startsWith("pg_") || token.text().equals("information_schema")));
    }

    private ReadCatalog catalog() {
        ProjectRelations project = session.relations();
        return new ReadCatalog(
                project.definitions(),
                name -> table(project, name),
                session.names().path(),
                session.transaction().startTime().atZone(session.settings().zone()));
    }

    private Optional<TableDescriptor> table(ProjectRelations project, String name) {
        Stream<TableDescriptor> served = session.transaction().keepsMoment()
                ? session.context(statement).tables().values().stream().map(TableMoment::descriptor)
                : session.tables().descriptors();
        return served.filter(table -> table.name().equals(name)
                        || GeneratedKey.relation(table).equals(name))
                .findFirst()
                .or(() -> unserved(project, name));
    }

    private static Optional<TableDescriptor> unserved(ProjectRelations project, String name) {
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
        ProjectRelations project = session.relations();
        return Stream.concat(
                        session.tables().descriptors().filter(table -> SqlTables.isNamed(table.name(), statement)),
                        project.list().stream()
                                .filter(each -> !each.kind().isServed() && SqlTables.isNamed(each.name(), statement))
                                .flatMap(each -> unserved(project, each.name()).stream()))
                .toList();
    }
}
