package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.data.NearestName;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.Binder;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.TableText;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Answers {@code SHOW} and {@code DESCRIBE} in PostgreSQL's dialect. */
final class CatalogListing {
    private final PlanningEnvironment environment;
    private final FlinkEnvironment flink;
    private final TableText text;

    CatalogListing(PlanningEnvironment environment) {
        this.environment = environment;
        this.flink = environment.flink();
        this.text = new TableText(environment.functions().types());
    }

    SqlResult names(Statement.Show show, String catalog, String database) {
        CatalogManager catalogs = flink.getCatalogManager();
        Collection<String> names = switch (show.kind()) {
            case TABLE -> catalogs.listTables(catalog, database);
            case VIEW, MATERIALIZED_VIEW ->
                environment.served().withAllColumns(() -> catalogs.listViews(catalog, database));
            case FUNCTION, SYSTEM_FUNCTION -> functions(show.isOnlyUsers());
            case MODEL -> catalogs.listModels();
            case DATABASE -> List.of(flink.listDatabases());
            case CATALOG -> catalogs.listCatalogs();
        };
        return new SqlResult.Rows(
                List.of(show.kind().name().toLowerCase(Locale.ROOT) + " name"), map(new TreeSet<>(names), List::of));
    }

    Collection<String> functions(boolean isOnlyUsers) {
        return concat(
                concat(
                        List.of(flink.listUserDefinedFunctions()),
                        environment.functions().names()),
                isOnlyUsers ? List.of() : Binder.functionNames());
    }

    SqlResult columns(Span at, ObjectIdentifier name) {
        ResolvedSchema schema = flink.getCatalogManager()
                .getTable(name)
                .orElseThrow(() -> missing(at, name))
                .getResolvedSchema();
        List<String> key = keyOf(schema);
        return new SqlResult.Rows(List.of("name", "type", "null", "key", "extras"), map(schema.getColumns(), column -> {
            LogicalType type = column.getDataType().getLogicalType();
            String time = switch (TimeAttributes.kind(type)) {
                case ROWTIME -> "event time";
                case PROCTIME -> "processing time";
                case REGULAR -> "";
            };
            String origin =
                    column instanceof Column.ComputedColumn ? "generated" : column.isPhysical() ? "" : "metadata";
            return List.of(
                    column.getName(),
                    text.type(type),
                    String.valueOf(type.isNullable()),
                    key.contains(column.getName()) ? "PRI(" + String.join(", ", key) + ")" : "",
                    String.join(", ", matching(List.of(origin, time), each -> !each.isEmpty())));
        }));
    }

    /** The statement that the user wrote, or else one that declares the table's physical columns. */
    SqlResult definition(Span at, ObjectIdentifier name) {
        ContextResolvedTable table = environment.served().table(name).orElseThrow(() -> missing(at, name));
        SqlStatement written = environment
                .declarationOf(name)
                .filter(statement -> statement.declared().isEmpty())
                .orElse(null);
        if (written != null) {
            return new SqlResult.Text(
                    (written.dialect() == SqlDialect.FLINK ? "SET '" + SqlDialect.KEY + "' = 'flink';\n" : "")
                            + written.text());
        }
        ResolvedSchema schema = table.getResolvedSchema();
        return new SqlResult.Text(text.create(
                name.getObjectName(),
                (RowType) schema.toPhysicalRowDataType().getLogicalType(),
                keyOf(schema),
                new TreeMap<>(table.getResolvedTable().getOptions())));
    }

    private static List<String> keyOf(ResolvedSchema schema) {
        return schema.getPrimaryKey().map(UniqueConstraint::getColumns).orElse(List.of());
    }

    private Refusal missing(Span at, ObjectIdentifier name) {
        return at.error(
                "Table '" + name.getObjectName() + "' does not exist",
                NearestName.sentence(name.getObjectName(), List.of(flink.listTables())));
    }
}
