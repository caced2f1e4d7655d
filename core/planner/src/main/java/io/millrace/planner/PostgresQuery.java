package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.type.NamedType;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.OuterOrder;
import io.millrace.planner.logical.PlanBuilder;
import io.millrace.planner.postgres.Binder;
import io.millrace.planner.postgres.BoundQuery;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.api.InsertConflictStrategy;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.ModifyType;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.types.logical.RowType;

/** The query of a statement in PostgreSQL's dialect, which has been found valid. It is bound again for each plan that it becomes a part of. */
final class PostgresQuery {
    private final SqlStatement statement;
    private final Statement.WithQuery syntax;
    private final FlinkCatalog.Session session;
    private final FlinkCatalog.Resolved resolved;
    private final BoundQuery first;

    /** @throws SqlError where it is wrong or not supported */
    PostgresQuery(SqlStatement statement, FlinkCatalog.Session session) {
        FlinkCatalog catalog = FlinkCatalog.of(session);
        this.statement = statement;
        this.syntax = (Statement.WithQuery) statement.syntax();
        this.session = session;
        this.resolved = catalog.resolved();
        try {
            this.first = bind(resolved, catalog.plan());
        } catch (SqlError e) {
            addObstacles(e);
            throw e;
        }
    }

    /** Adds all that is wrong with the query, as suppressed errors. */
    private void addObstacles(SqlError first) {
        try {
            new Binder(FlinkCatalog.of(session), span -> cause -> cause)
                    .obstacles(syntax)
                    .forEach(each -> first.addSuppressed(SqlError.of(statement.source(), statement.dialect(), each)));
        } catch (RuntimeException | StackOverflowError e) {
            // Going on after an error is a courtesy. The first one stands.
        }
    }

    SqlStatement statement() {
        return statement;
    }

    FlinkCatalog.Session session() {
        return session;
    }

    RowType type() {
        return first.type();
    }

    LostOrder lostOrder() {
        return first.lostOrder();
    }

    BoundQuery bind(FlinkCatalog.Resolved names, PlanBuilder plan) {
        return statement.placed(() -> new Binder(
                        new FlinkCatalog(session, names, plan),
                        span -> cause -> SqlError.of(
                                statement.source(),
                                statement.dialect(),
                                span.error(String.valueOf(cause.getMessage()), cause.hint())))
                .bind(syntax));
    }

    BoundQuery bind(PlanBuilder plan) {
        return bind(resolved, plan);
    }

    /** Its rows, in no order. */
    BoundOperation rows() {
        return new BoundOperation(session.flink(), type(), plan -> bind(plan).rows());
    }

    /** Its rows for a client that does not sort them. */
    BoundOperation sortedRows() {
        return first.order().isEmpty() || (syntax.query() instanceof Query.Sorted sorted && sorted.limit() != null)
                ? rows()
                : new BoundOperation(session.flink(), type(), plan -> {
                    BoundQuery query = bind(plan);
                    return query.rows().with(new SortNode(query.rows().node(), query.order()));
                });
    }

    /** Its rows for a client that sorts them. */
    OuterOrder outerOrder() {
        List<Column> all = first.rows().node().columns();
        List<RowType.RowField> keys = map(
                all.subList(type().getFieldCount(), all.size()),
                key -> new RowType.RowField("$key" + all.indexOf(key), NamedType.erased(key.type())));
        BoundOperation rows = new BoundOperation(
                session.flink(),
                new RowType(concat(type().getFields(), keys)),
                plan -> new Relation(bind(plan).rows().node()));
        return new OuterOrder(
                session.flink().createTable(rows),
                map(
                        first.order(),
                        key -> new SortField(all.indexOf(key.column()), key.isAscending(), key.nullIsLast())),
                limit(syntax.query()));
    }

    /** The plan has the limit too. This one tells a client when a query over unbounded input has given all its rows. */
    private static long limit(Query query) {
        if (query instanceof Query.With with) {
            return limit(with.query());
        }
        return query instanceof Query.Sorted sorted
                        && !sorted.keepsTies()
                        && sorted.limit() instanceof Expr.Literal count
                        && count.text().matches("\\d{1,10}")
                ? Long.parseLong(count.text())
                : Long.MAX_VALUE;
    }

    /** Of an INSERT. */
    ModifyOperation insertInto(ObjectIdentifier name) {
        ContextResolvedTable table = session.flink().getCatalogManager().getTableOrError(name);
        List<String> listed = first.written();
        int[][] targets = listed.equals(type().getFieldNames())
                ? null
                : listed.stream()
                        .map(column -> new int[] {
                            table.getResolvedSchema().getColumnNames().indexOf(column)
                        })
                        .toArray(int[][]::new);
        InsertConflictStrategy onConflict = switch (((Statement.Insert) syntax).onConflict()) {
            case "deduplicate" -> InsertConflictStrategy.deduplicate();
            case "nothing" -> InsertConflictStrategy.nothing();
            case "error" -> InsertConflictStrategy.error();
            default -> null;
        };
        return new SinkModifyOperation(
                table, rows(), Map.of(), targets, false, Map.of(), ModifyType.INSERT, onConflict);
    }

    /** The table of a materialized view or a {@code CREATE TABLE … AS}, with a key only if it declares one. */
    DeclaredTable table() {
        List<String> key = ((Statement.CreateAs) syntax).key();
        Map<String, String> options = new LinkedHashMap<>(((Statement.CreateAs) syntax).options());
        if (!first.shownBy().isEmpty() && (statement.isMaterialized() || !options.containsKey("connector"))) {
            options.putIfAbsent(MaintainedTables.ORDER, first.shownBy());
        }
        return DeclaredTable.of(
                new RowType(map(
                        type().getFields(),
                        field -> new RowType.RowField(
                                field.getName(),
                                TimeAttributes.regular(field.getType())
                                        .copy(field.getType().isNullable() && !key.contains(field.getName()))))),
                key,
                null,
                options);
    }
}
