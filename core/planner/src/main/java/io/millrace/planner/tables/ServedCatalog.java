package io.millrace.planner.tables;

import io.millrace.optimizer.build.Relation;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.StatementKind;
import io.millrace.rewrite.BoundOperation;
import io.millrace.rewrite.FlinkEnvironment;
import io.millrace.rewrite.PlainTables;
import java.util.ArrayList;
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

    /** Whether a {@code CREATE TABLE} has to be run by {@link #declare}. */
    public static boolean covers(SqlStatement statement) {
        return statement.kind() == StatementKind.CREATE_TABLE
                && statement
                        .optionValue("connector")
                        .filter(value -> value.value().equals(Definitions.SERVED))
                        .isPresent();
    }

    /** Runs the {@code CREATE TABLE} of a served table. A key column that is declared {@code NULL} stays nullable. */
    public void declare(SqlStatement statement, String text) {
        CreateTableOperation create = TableDeclarations.resolve(flink, statement, text);
        ObjectIdentifier identifier = create.getTableIdentifier();
        if (create.isTemporary() || catalogs.getTable(identifier).isPresent()) {
            flink.executeInternal(create);
            return;
        }
        create(identifier, create.getCatalogTable(), declaredNull(statement), create.isIgnoreIfExists());
        hideColumns(identifier);
    }

    /** The columns whose definition ends with {@code NULL}, and not with {@code NOT NULL}. */
    private static List<String> declaredNull(SqlStatement statement) {
        List<String> columns = new ArrayList<>();
        List<SqlToken> tokens = statement.tokens();
        String column = "";
        int parentheses = 0;
        int angles = 0;
        for (int i = 1; i + 1 < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            parentheses += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (parentheses != 1) {
                continue;
            }
            SqlToken before = tokens.get(i - 1);
            boolean opensType =
                    before.isWord("ROW") || before.isWord("MAP") || before.isWord("ARRAY") || before.isWord("MULTISET");
            if (token.isSymbol("<") && opensType) {
                angles++;
            } else if (token.isSymbol(">") && angles > 0) {
                angles--;
            } else if (angles == 0 && (token.isSymbol("(") || token.isSymbol(","))) {
                column = tokens.get(i + 1).value();
            } else if (angles == 0 && token.isWord("NULL") && !before.isWord("NOT")) {
                columns.add(column);
            }
        }
        return columns;
    }

    /** @param nullable columns that may be NULL although they are in the table's key */
    public void create(
            ObjectIdentifier identifier, ResolvedCatalogTable table, List<String> nullable, boolean ifNotExists) {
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
        catalogs.createTable(new ResolvedCatalogTable(table.getOrigin(), relaxed), identifier, ifNotExists);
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
                PlainTables.read(flink, catalogs.getTableOrError(table)).orElse(null);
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
