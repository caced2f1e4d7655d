package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.PlanBuilder;
import io.millrace.planner.postgres.BoundQuery;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.SqlError;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.CatalogView;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.QueryOperationCatalogView;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.QueryOperationVisitor;
import org.apache.flink.table.operations.ddl.CreateViewOperation;

/** A plain view in PostgreSQL's dialect, as an entry of Flink's catalog. It reads the tables that are defined where it is used. */
public final class PostgresView extends BoundOperation {
    private final PostgresQuery query;

    private PostgresView(PostgresQuery query) {
        super(query.session().flink(), query.type(), query.rows()::rows);
        this.query = query;
    }

    static Operation create(ObjectIdentifier name, Statement.Creation creation, PostgresQuery query) {
        PostgresView view = new PostgresView(query);
        CatalogManager catalogs = query.session().flink().getCatalogManager();
        String text = view.definition();
        CatalogView entry = new QueryOperationCatalogView(
                view,
                CatalogView.of(
                        Schema.newBuilder()
                                .fromResolvedSchema(view.getResolvedSchema())
                                .build(),
                        "",
                        text,
                        text,
                        Map.of()));
        if (!creation.isTemporary()
                && !(catalogs.getCatalogOrError(name.getCatalogName()) instanceof GenericInMemoryCatalog)) {
            throw SqlError.in(
                    query.statement(),
                    query.statement().nameToken(),
                    "Catalog '" + name.getCatalogName() + "' cannot store a view in PostgreSQL's dialect",
                    "Write CREATE TEMPORARY VIEW, or use Flink's dialect.");
        }
        // A name has one definition in a project, so OR REPLACE has nothing to replace.
        return new CreateViewOperation(
                name, catalogs.resolveCatalogView(entry), creation.ifNotExists(), creation.isTemporary());
    }

    /** Empty for any other table or view. */
    public static Optional<PostgresView> of(ContextResolvedTable table) {
        return table.getTable() instanceof QueryOperationCatalogView entry
                        && entry.getQueryOperation() instanceof PostgresView view
                ? Optional.of(view)
                : Optional.empty();
    }

    /** The statement that has created it. */
    public String definition() {
        return query.statement().text();
    }

    LostOrder lostOrder() {
        return query.lostOrder();
    }

    /** For a reader in the same dialect. */
    Relation rows(FlinkCatalog.Resolved names, PlanBuilder plan) {
        return declaredColumns(query.bind(names, plan));
    }

    /** For a reader in Flink's dialect. */
    @Override
    public <T> T accept(QueryOperationVisitor<T> visitor) {
        PostgresQuery now = new PostgresQuery(query.statement(), query.session());
        return new BoundOperation(flink, type(), plan -> declaredColumns(now.bind(plan))).accept(visitor);
    }

    private Relation declaredColumns(BoundQuery bound) {
        return new Relation(bound.rows().node(), map(type().getFields(), field -> {
            int position = bound.type().getFieldIndex(field.getName());
            if (position < 0 || !Scalars.isSameType(bound.type().getTypeAt(position), field.getType())) {
                throw query.statement()
                        .error(
                                "Column '" + field.getName() + "' of this view has changed since the view was created",
                                "Create the view again.");
            }
            return bound.rows().columns().get(position);
        }));
    }
}
