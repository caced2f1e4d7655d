package io.millrace.planner.tables;

import io.millrace.optimizer.build.Relation;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.SourceTables;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.text.Definitions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.QueryOperationCatalogView;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.QueryOperationVisitor;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.logical.RowType;

/**
 * Registers served tables with the two things that Flink's DDL cannot express: key columns that may be NULL, and hidden key columns.
 *
 * <p>Only Flink's schema resolver rejects a nullable key, so such a table is registered already resolved. Hidden columns are hidden by a
 * temporary view of the same name, which takes precedence over the table and was resolved against it.
 */
public final class ServedCatalog {
    private final FlinkEnvironment flink;
    private final CatalogManager catalogs;
    private final Set<ObjectIdentifier> hidingViews = new LinkedHashSet<>();

    public ServedCatalog(FlinkEnvironment flink) {
        this.flink = flink;
        this.catalogs = flink.getCatalogManager();
    }

    /** Creates any table. A served one has its hidden columns hidden. */
    public void declare(CreateTableOperation create) {
        ObjectIdentifier identifier = create.getTableIdentifier();
        boolean hides = isServed(create)
                && !create.isTemporary()
                && catalogs.getTable(identifier).isEmpty();
        flink.executeInternal(create);
        if (hides) {
            hideColumns(identifier);
        }
    }

    public static boolean isServed(CreateTableOperation create) {
        return Definitions.SERVED.equals(create.getCatalogTable().getOptions().get("connector"));
    }

    /** @param nullable columns that may be NULL although they are in the table's key */
    public static ResolvedCatalogTable relaxed(ResolvedCatalogTable table, List<String> nullable) {
        ResolvedSchema schema = table.getResolvedSchema();
        List<Column> columns = schema.getColumns().stream()
                .map(column -> column.isPhysical() && nullable.contains(column.getName())
                        ? column.copy(column.getDataType().nullable())
                        : column)
                .toList();
        ResolvedSchema relaxed = new ResolvedSchema(
                columns,
                schema.getWatermarkSpecs(),
                schema.getPrimaryKey().orElse(null),
                schema.getIndexes(),
                schema.getImmutableColumns().orElse(null));
        return new ResolvedCatalogTable(table.getOrigin(), relaxed);
    }

    /** From now on, statements that name the table do not see its hidden columns. */
    public void hideColumns(ObjectIdentifier identifier) {
        ResolvedSchema schema = catalogs.getTableOrError(identifier).getResolvedSchema();
        List<String> key =
                schema.getPrimaryKey().map(UniqueConstraint::getColumns).orElse(List.of());
        List<String> visible = schema.getColumnNames().stream()
                .filter(name -> !(key.contains(name) && MaintainedTables.isHidden(name)))
                .toList();
        if (visible.size() < schema.getColumnCount() && !visible.isEmpty()) {
            catalogs.createTemporaryTable(
                    new QueryOperationCatalogView(
                            flink.hasLoadedPlanner()
                                    ? selection(identifier, visible)
                                    : plainSelection(identifier, visible)),
                    identifier,
                    false);
            hidingViews.add(identifier);
        }
    }

    private QueryOperation selection(ObjectIdentifier table, List<String> columns) {
        return flink.sqlQuery("SELECT " + MaintainedTables.quoted(columns) + " FROM " + table.asSerializableString())
                .getQueryOperation();
    }

    /** The same without Flink's planner, until a query in its dialect reads the view. */
    private QueryOperation plainSelection(ObjectIdentifier table, List<String> columns) {
        BoundOperation all =
                SourceTables.read(flink, catalogs.getTableOrError(table)).orElse(null);
        if (all == null) {
            return selection(table, columns);
        }
        List<Integer> positions =
                columns.stream().map(all.type()::getFieldIndex).toList();
        return new BoundOperation(
                flink,
                new RowType(positions.stream().map(all.type().getFields()::get).toList()),
                plan -> {
                    Relation rows = all.rows(plan);
                    return new Relation(rows.node(), rows.at(positions));
                }) {
            @Override
            public <T> T accept(QueryOperationVisitor<T> visitor) {
                return withAllColumns(() -> selection(table, columns)).accept(visitor);
            }
        };
    }

    /** The table or view of a name; of a table with hidden columns the table, with all its columns. */
    public Optional<ContextResolvedTable> table(ObjectIdentifier identifier) {
        return hidingViews.contains(identifier) ? permanentTable(identifier) : catalogs.getTable(identifier);
    }

    private Optional<ContextResolvedTable> permanentTable(ObjectIdentifier identifier) {
        return catalogs.getCatalog(identifier.getCatalogName()).flatMap(catalog -> {
            try {
                return Optional.of(ContextResolvedTable.permanent(
                        identifier,
                        catalog,
                        catalogs.resolveCatalogBaseTable(catalog.getTable(identifier.toObjectPath()))));
            } catch (TableNotExistException e) {
                return Optional.empty();
            }
        });
    }

    /** Runs an action that has to see tables as tables, such as {@code SHOW CREATE TABLE}. */
    public <T> T withAllColumns(Supplier<T> action) {
        forgetDropped();
        List<ObjectIdentifier> hidden = List.copyOf(hidingViews);
        hidden.forEach(identifier -> catalogs.dropTemporaryView(identifier, true));
        hidingViews.clear();
        try {
            return action.get();
        } finally {
            hidden.forEach(this::hideColumns);
        }
    }

    /** Drops the views of tables that were dropped. */
    public void forgetDropped() {
        for (ObjectIdentifier identifier : List.copyOf(hidingViews)) {
            if (permanentTable(identifier).isEmpty()) {
                catalogs.dropTemporaryView(identifier, true);
                hidingViews.remove(identifier);
            }
        }
    }
}
