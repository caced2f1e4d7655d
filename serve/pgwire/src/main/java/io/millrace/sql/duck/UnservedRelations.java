package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.ProjectRelations.Relation;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The views and sources that one query reads. Their columns are known only once they are planned, which the first query to ask does. */
final class UnservedRelations {

    private static final Set<String> LISTS_OF_COLUMNS = Set.of("pg_attribute", "columns");

    private final DuckDatabase database;
    private final ProjectRelations project;
    private final QueryContext context;
    private final Map<String, SqlFailure> failures = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    UnservedRelations(DuckDatabase database, QueryContext context) {
        this.project = context.relations();
        this.database = database;
        this.context = context;
    }

    private List<Relation> all() {
        return project.list().stream().filter(each -> !each.kind().isServed()).toList();
    }

    /** Has DuckDB know those that a parse tree names, and all if it reads columns from the catalog. */
    void provide(JsonNode tree, DuckConnection connection) throws SQLException {
        List<Relation> all = all();
        Set<String> named = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        addTables(tree, named);
        boolean listsColumns = LISTS_OF_COLUMNS.stream().anyMatch(named::contains);
        for (Relation relation : all) {
            if (listsColumns || named.contains(relation.name())) {
                context.cancellation().check();
                try {
                    project.describe(relation.name(), named.contains(relation.name()));
                } catch (SqlFailure e) {
                    failures.put(relation.name(), e); // the name may as well be that of a common table
                }
            }
        }
        Set<String> described = database.pinCatalog(project, connection);
        if (listsColumns) {
            reportUndescribed(described, tree);
        }
    }

    /** Clients take a relation without columns at its word. One that a query does not ask for must not keep it from listing the others. */
    private void reportUndescribed(Set<String> described, JsonNode tree) {
        Set<String> constants = tree.findValues("literal").stream()
                .map(constant -> constant.path("text").asText())
                .collect(Collectors.toSet());
        for (Relation relation : project.list()) {
            String name = relation.name();
            if (described.contains(name)) {
                continue;
            }
            String problem = "the columns of \"" + name + "\" are not known, because it is starting or has an error";
            if (constants.contains(name) || constants.contains(name.substring(name.indexOf('.') + 1))) {
                throw new SqlFailure(
                        SqlState.SQL_UNAVAILABLE, problem, "Select from it to see why, or run 'millrace check'.");
            } else if (!relation.kind().isServed()) {
                context.warn().accept(problem);
            }
        }
    }

    private static void addTables(JsonNode node, Set<String> names) {
        if (node.path("type").asText().equals("BASE_TABLE")) {
            names.add(node.path("table_name").asText());
        }
        node.forEach(child -> addTables(child, names));
    }

    /** Null if none has this {@linkplain ScanSql#signature signature}. */
    @Nullable
    Scannable find(String signature) {

        for (Relation relation : all()) {
            TableDescriptor columns = relation.descriptor();
            if (columns != null && ScanSql.signature(columns).equals(signature)) {
                Scannable rows = project.rows(relation.name(), reader());
                return rows.descriptor().equals(columns) ? rows : null;
            }
        }
        return null;
    }

    ProjectRelations.Reader reader() {
        return new ProjectRelations.Reader(
                context.rights().now(), context.cancellation(), context.warn(), context.transactionRows());
    }

    /** Why DuckDB does not know a table. The planner's message quotes the project's SQL, which only operators see. */
    SqlFailure unknown(String name, int offset) {
        SqlFailure failure = failures.get(name);
        if (failure == null) {
            List<String> names = new ArrayList<>(context.tables().keySet());
            all().forEach(relation -> names.add(relation.name()));
            return SqlTables.unknown(name, names, offset);
        }
        boolean isOperator = context.rights().now().isOperator();
        return new SqlFailure(
                failure.state(),
                "\"" + name + "\" cannot be read" + (isOperator ? ": " + failure.getMessage() : ""),
                isOperator ? failure.hint() : "An operator sees why.",
                offset);
    }
}
