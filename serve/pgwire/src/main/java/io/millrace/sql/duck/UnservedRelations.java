package io.millrace.sql.duck;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.ScanNode;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.ProjectRelations.Relation;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The views and sources that one query reads. Their columns are known only once they are planned, which the first query to ask does. */
final class UnservedRelations {

    private static final Set<String> LISTS_OF_COLUMNS = Set.of("pg_attribute", "columns");

    private final DuckDatabase database;
    private final ProjectRelations project;
    private final QueryContext context;

    UnservedRelations(DuckDatabase database, QueryContext context) {
        this.project = context.relations();
        this.database = database;
        this.context = context;
    }

    private List<Relation> all() {
        return project.list().stream().filter(each -> !each.kind().isServed()).toList();
    }

    /** Has DuckDB see the catalog of the statement, with the columns of all relations if the query reads columns. */
    void provide(PrintedQuery query, DuckConnection connection) throws SQLException {
        boolean listsColumns =
                query.systemRelations().stream().anyMatch(each -> LISTS_OF_COLUMNS.contains(each.name()));
        for (Relation relation : listsColumns ? all() : List.<Relation>of()) {
            context.cancellation().check();
            try {
                project.describe(relation.name(), false);
            } catch (SqlFailure e) {
                // It is reported as one without columns.
            }
        }
        Set<String> described = database.pinCatalog(project, connection);
        if (listsColumns) {
            reportUndescribed(described, query.sql());
        }
    }

    /** Clients take a relation without columns at its word. One that a query does not ask for must not keep it from listing the others. */
    private void reportUndescribed(Set<String> described, String sql) {
        for (Relation relation : project.list()) {
            String name = relation.name();
            if (described.contains(name)) {
                continue;
            }
            String problem = "the columns of \"" + name + "\" are not known, because it is starting or has an error";
            if (sql.contains(Token.literal(name))
                    || sql.contains(Token.literal(name.substring(name.indexOf('.') + 1)))) {
                throw new SqlFailure(
                        SqlState.SQL_UNAVAILABLE, problem, "Select from it to see why, or run 'millrace check'.");
            } else if (!relation.kind().isServed()) {
                context.warn().accept(problem);
            }
        }
    }

    /** Null if none has this {@linkplain ScanSql#signature signature}. The rows have at least the columns of the scan. */
    @Nullable
    Scannable find(String signature, ScanNode scan) {
        for (Relation relation : all()) {
            TableDescriptor columns = relation.descriptor();
            if (columns != null && ScanSql.signature(columns).equals(signature)) {
                List<String> used =
                        map(scan.positions(), scan.source().rowType().getFieldNames()::get);
                Scannable rows = project.rows(relation.name(), used, reader());
                return rows.descriptor().equals(columns) ? rows : null;
            }
        }
        return null;
    }

    ProjectRelations.Reader reader() {
        return new ProjectRelations.Reader(
                context.rights().now(), context.cancellation(), context.warn(), context.transactionRows());
    }
}
