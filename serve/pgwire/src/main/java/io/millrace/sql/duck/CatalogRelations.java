package io.millrace.sql.duck;

import io.millrace.plan.type.CatalogType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.plan.Representation;
import io.millrace.sql.plan.SystemCatalog;
import io.millrace.sql.plan.SystemCatalog.Relation;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.flink.table.types.logical.RowType;

/**
 * Gives each relation of the {@link SystemCatalog} a view when a query first reads it. Its rows are those of the view {@code NAME_rows}, if there is one. A
 * column that this view lacks is NULL, or in {@code pg_catalog} zero, false or the empty {@code "char"}.
 */
final class CatalogRelations {
    private final Connection connection;
    private final Set<String> created = new HashSet<>();

    CatalogRelations(Connection connection) {
        this.connection = connection;
    }

    void provide(Collection<Relation> relations) throws SQLException {
        for (Relation relation : relations) {
            if (!created.contains(relation.name())) {
                create(relation);
                created.add(relation.name());
            }
        }
    }

    private void create(Relation relation) throws SQLException {
        String rows = relation.name() + "_rows";
        Set<String> filled = Catalog.hasView(rows) ? columnsOf(rows) : Set.of();
        StringJoiner items = new StringJoiner(", ");
        for (RowType.RowField column : relation.type().getFields()) {
            String name = Token.identifier(column.getName());
            String value = filled.contains(column.getName())
                    ? name
                    : relation.isInformation() ? "NULL" : emptyValue(Type.of(column.getType()));
            items.add(Representation.asStored(value, column.getType()) + " AS " + name);
        }
        DuckConnection.execute(
                connection,
                "CREATE VIEW " + SystemCatalog.SCHEMA + "." + Token.identifier(relation.name()) + " AS SELECT " + items
                        + (filled.isEmpty() ? " WHERE false" : " FROM " + rows));
    }

    private static String emptyValue(Type type) {
        return type.equals(CatalogType.CHAR.type())
                ? "''"
                : type.kind() == Kind.BOOL || type.kind().isNumber() ? "0" : "NULL";
    }

    private Set<String> columnsOf(String view) throws SQLException {
        Set<String> names = new HashSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("FROM " + view + " LIMIT 0")) {
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                names.add(result.getMetaData().getColumnLabel(i));
            }
        }
        return names;
    }
}
