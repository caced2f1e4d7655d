package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.base.Resources;
import io.millrace.plan.type.CatalogType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.RowType;

/**
 * The relations and functions of {@code pg_catalog} and {@code information_schema}, as {@code relations.txt} and {@code functions.sql} declare them. DuckDB
 * has their rows.
 */
public final class SystemCatalog {
    /** The schema in DuckDB. */
    public static final String SCHEMA = "millrace_catalog";

    private static final String CATALOG = "pg_catalog";
    private static final String CREATE = "CREATE FUNCTION ";
    private static final Map<String, Relation> RELATIONS = Resources.text(SystemCatalog.class, "relations.txt")
            .replace("\n  ", " ")
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> Relation.of(List.of(line.split(" "))))
            .collect(Collectors.toMap(Relation::qualifiedName, Function.identity()));
    private static final Map<String, List<String>> FUNCTIONS = Resources.text(SystemCatalog.class, "functions.sql")
            .lines()
            .filter(line -> line.startsWith(CREATE))
            .collect(Collectors.groupingBy(line -> line.substring(CREATE.length(), line.indexOf('('))));

    /** Those of the {@link #FUNCTIONS} that have been called. */
    private static final Map<String, List<SqlFunction>> PARSED = new ConcurrentHashMap<>();

    /**
     * @param id the object id of a table, which is the same on every server; 0 for a view
     * @param columns each as {@code name} or {@code name:type}
     */
    public record Relation(String schema, String name, int id, List<String> columns) {
        private static Relation of(List<String> words) {
            String[] path = words.get(0).split("\\.", 2);
            return new Relation(
                    path.length > 1 ? path[0] : CATALOG,
                    path[path.length - 1],
                    Integer.parseInt(words.get(1)),
                    words.subList(2, words.size()));
        }

        String qualifiedName() {
            return schema + "." + name;
        }

        public boolean isInformation() {
            return !schema.equals(CATALOG);
        }

        public RowType type() {
            return new RowType(map(columns, column -> {
                String[] parts = column.split(":", 2);
                return new RowType.RowField(parts[0], (parts.length > 1 ? typeNamed(parts[1]) : Type.TEXT).logical());
            }));
        }
    }

    private SystemCatalog() {}

    private static Type typeNamed(String name) {
        return name.endsWith("[]")
                ? typeNamed(name.replace("[]", "")).array()
                : CatalogType.named(name)
                        .map(CatalogType::type)
                        .orElseGet(() -> Type.of(Kind.valueOf(name.toUpperCase(Locale.ROOT))));
    }

    public static Collection<Relation> relations() {
        return RELATIONS.values();
    }

    /** As in PostgreSQL, {@code pg_catalog} is first on every search path. */
    static Optional<Relation> relation(List<String> written) {
        String schema = written.size() == 1 ? CATALOG : written.get(written.size() - 2);
        return named(schema + "." + written.getLast());
    }

    static Optional<Relation> named(String qualified) {
        return Optional.ofNullable(RELATIONS.get(qualified));
    }

    /** Drivers such as Arrow's list the columns of a table without ORDER BY, and rely on PostgreSQL's storage for their order. */
    static Query inColumnOrder(Query query) {
        boolean listsColumns = query instanceof Query.Select select
                && !select.isDistinct()
                && select.groupingSets().isEmpty()
                && !select.items().isEmpty()
                && select.items().get(0).value() instanceof Expr.Name first
                && first.parts().equals(List.of("attname"))
                && select.from().stream().anyMatch(SystemCatalog::hasColumns);
        Expr.SortKey number = new Expr.SortKey(new Expr.Name(query.at(), List.of("attnum")), false, false);
        return listsColumns ? new Query.Sorted(query.at(), query, List.of(number), null, null, false) : query;
    }

    private static boolean hasColumns(Source source) {
        return source instanceof Source.Join join
                ? hasColumns(join.left()) || hasColumns(join.right())
                : source instanceof Source.Table table && table.path().getLast().equals("pg_attribute");
    }

    static List<SqlFunction> functions(String name) {
        List<String> texts = FUNCTIONS.get(name);
        return texts == null ? List.of() : PARSED.computeIfAbsent(name, first -> map(texts, SystemCatalog::function));
    }

    private static SqlFunction function(String text) {
        return SqlFunction.ofCatalog((Statement.CreateFunction) StatementParser.parse(Lexer.statement(text, 0)));
    }
}
