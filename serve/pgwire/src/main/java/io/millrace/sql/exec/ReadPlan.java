package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.references;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.serve.rights.ViewReads;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A query that the views' binder has accepted, optimized. It knows no session and keeps no rows, so all sessions can share it. */
public final class ReadPlan {
    private final QuerySyntax syntax;
    private final BoundRead bound;
    private final List<BoundRead.Argument> arguments;
    private final LogicalNode rows;
    private final Map<String, TableDescriptor> read;
    private final ReadTables served;
    private final ViewReads views;
    private final Optional<ProjectRelations.Computed> computed;
    private final boolean isReusable;
    private final boolean readsCatalog;
    private final @Nullable DirectPlan direct;
    private final List<ResultColumn> columns;

    /**
     * @param isGeneric see {@link BoundRead#of}
     * @param tables gives the served table of a name
     * @throws SqlFailure if a view could not have the query
     */
    public ReadPlan(
            QuerySyntax syntax,
            ReadCatalog catalog,
            List<BoundRead.Argument> arguments,
            boolean isGeneric,
            Function<String, Optional<TableMoment>> tables) {
        try {
            this.bound = syntax.bind(catalog, arguments, isGeneric);
            this.rows = Optimizer.forRead(bound.rows(), catalog.context());
            this.read = catalog.read();
            this.served = ReadTables.of(read, tables);
            this.readsCatalog = PrintedQuery.readsCatalog(rows);
            this.direct = readsCatalog ? null : DirectPlan.of(bound, rows, served);
        } catch (Refusal e) {
            throw syntax.failure(e);
        } catch (PlanningException e) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, String.valueOf(e.getMessage()), e.hint());
        } catch (StackOverflowError e) {
            throw tooDeep();
        }
        this.arguments = arguments;
        this.syntax = syntax;
        this.columns = zip(bound.names(), bound.types(), (name, type) -> new ResultColumn(name, SqlType.of(type)));
        this.computed = catalog.computed();
        this.views = catalog.views();
        this.isReusable = !catalog.hasGivenClock() && readsOnlyServed();
    }

    private static SqlFailure tooDeep() {
        return new SqlFailure(SqlState.LIMIT_EXCEEDED, "the query is nested too deeply");
    }

    /** The query with the values of its parameters. */
    public String text() {
        return QuerySyntax.textWith(syntax.tokens(), arguments);
    }

    public BoundRead bound() {
        return bound;
    }

    /** Those that it was bound with, as a new list. */
    public List<@Nullable Type> argumentTypes() {
        List<@Nullable Type> types = new ArrayList<>();
        arguments.forEach(argument -> types.add(argument.type()));
        return types;
    }

    public List<ResultColumn> columns() {
        return columns;
    }

    public Collection<TableDescriptor> tables() {
        return read.values();
    }

    public Stream<TableDescriptor> servedTables() {
        return served.byName().values().stream().map(ReadTables.Served::descriptor);
    }

    /** The columns of the rows that a write gives it, if it reads any. */
    public Optional<TableDescriptor> given() {
        return Optional.ofNullable(read.get(WriteQuery.GIVEN));
    }

    public ViewReads views() {
        return views;
    }

    public boolean readsOnlyServed() {
        return served.byName().size() + (read.containsKey(WriteQuery.GIVEN) ? 1 : 0) == read.size();
    }

    /** See {@link PrintedQuery#readsCatalog}. */
    public boolean readsCatalog() {
        return readsCatalog;
    }

    /** Whether it holds for as long as the catalog does not change. */
    public boolean isReusable() {
        return isReusable;
    }

    /** Null if only DuckDB can run it. */
    public @Nullable DirectPlan direct() {
        return direct;
    }

    public ScanSelections selections(ReadEnvironment environment) {
        return ScanSelections.of(rows, served, environment);
    }

    /**
     * For one run in DuckDB.
     *
     * @param scans gives the FROM item for a table and the number of its scan
     * @throws UnprintableException if only the engine can run it
     */
    public PrintedQuery print(BiFunction<TableDescriptor, Integer, String> scans, long maxValueBytes) {
        try {
            return new PrintedQuery(
                    bound, rows, (name, number) -> scans.apply(requireNonNull(read.get(name)), number), maxValueBytes);
        } catch (StackOverflowError e) {
            throw tooDeep();
        }
    }

    /** The result of the engine, if that is all that it reads. */
    public Optional<ProjectRelations.Computed> computed() {
        return computed;
    }

    /** For a query that selects one expression of one table. */
    Attribute asIndexTerm() {
        Expression value = Scalars.erased((bound.order().isEmpty()
                        ? bound.columns().get(0)
                        : bound.order().get(0).column())
                .reference());
        LogicalNode node = rows;
        while (node instanceof ProjectNode project) {
            value = project.inline(value);
            node = project.input();
        }
        if (!(node instanceof ScanNode scan)
                || references(value).isEmpty()
                || TermCompiler.isVolatile(value)
                || Scalars.hasCall(value, call -> call.calls(BoundRead.SESSION_VALUE))) {
            throw new SqlFailure(
                    SqlState.MALFORMED_QUERY,
                    "the expression of an index must depend on the columns of its row, and on nothing else");
        }
        try {
            return new ScanColumns(scan, tables().iterator().next(), List.of(), id -> id).indexed(value);
        } catch (NotDirectException e) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "this expression cannot be indexed",
                    "Select it as a column of the view, and index that.");
        }
    }

    /** Whether the one column of such a query is a string whose order is not that of its code points. */
    boolean isOrderedByCollation() {
        return bound.types().get(0).kind().isString()
                && !bound.order().isEmpty()
                && !bound.order().get(0).column().equals(bound.columns().get(0));
    }
}
