package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.base.SearchPath;
import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.type.NamedType;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.serve.rights.ViewReads;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** What one binding of a client's query can name: the served tables, and the definitions of the project. */
public final class ReadCatalog implements Catalog {
    private static final String AS_OWNER = "$owner ";

    private final PlanningContext context =
            new PlanningContext(new Configuration(), (one, other, settings) -> ConstantEvaluator.Comparison.UNKNOWN);
    private final NamedQueries namedQueries = NamedQueries.withoutCopies(context);

    private final Map<String, TableDescriptor> read = new LinkedHashMap<>();
    private final ViewReads views = new ViewReads(new HashSet<>(), new HashMap<>());
    private final ReadDefinitions definitions;
    private final Function<String, Optional<TableDescriptor>> tables;
    private final SearchPath path;
    private final ZonedDateTime now;
    private ProjectRelations.@Nullable Computed computed;
    /** The relations that the query or view which is being bound names. */
    private Set<String> named = views.named();

    private Supplier<List<String>> tableNames = List::of;
    private boolean hasGivenClock;
    private boolean isPolicy;
    private int viewDepth;

    /** @param now the start of the transaction, in the session's time zone */
    public ReadCatalog(
            ReadDefinitions definitions,
            Function<String, Optional<TableDescriptor>> tables,
            SearchPath path,
            ZonedDateTime now) {
        this.definitions = definitions;
        this.tables = tables;
        this.path = path;
        this.now = now;
    }

    /** By name, the tables, views and sources that have been asked for. */
    public Map<String, TableDescriptor> read() {
        return read;
    }

    public ViewReads views() {
        return views;
    }

    /** Lets the query read a result of the engine. */
    public void add(ProjectRelations.Computed result) {
        computed = result;
        read.put(result.descriptor().name(), result.descriptor());
    }

    /** The name of its table among those that are {@link #read}. */
    public static String nameOf(ScanNode scan) {
        return Objects.requireNonNull(scan.source().table().identifier()).getObjectName();
    }

    /** Whether one of the names that are {@link #read} is that of a table in a {@code SECURITY DEFINER} function of a policy. */
    public static boolean isReadAsOwner(String name) {
        return name.startsWith(AS_OWNER);
    }

    /** Whether the time is a constant of the plan. */
    public boolean hasGivenClock() {
        return hasGivenClock;
    }

    public void bindPolicy() {
        isPolicy = true;
    }

    @Override
    public boolean isPolicy() {
        return isPolicy;
    }

    @Override
    public List<SqlFunction> sqlFunctions(String name, boolean asOwner) {
        if (!definitions.hasFunction(name)) {
            return isPolicy ? List.of() : SystemCatalog.functions(name);
        } else if (isPolicy) {
            return map(definitions.overloads(name), definition -> inPolicy(definition, asOwner));
        }
        return definitions.isExpandableFunction(name) ? map(definitions.overloads(name), SqlFunction::of) : List.of();
    }

    /** Without a search path of its own, it has that of the policy. */
    private SqlFunction inPolicy(Statement.CreateFunction definition, boolean isCalledAsOwner) {
        FunctionQuery body = definition.query();
        boolean asOwner = isCalledAsOwner || body.isDefiner();
        // PostgreSQL gives the function's owner for these.
        if (asOwner
                && Lexer.statement(body.sql(), 0).stream()
                        .anyMatch(token -> token.isAny("current_user", "current_role"))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "current_user has no value in a SECURITY DEFINER function, because functions have no owners",
                    "Write session_user.");
        }
        return new SqlFunction(
                definition,
                body.parsed(),
                Objects.requireNonNullElse(body.path(), path).schemas(),
                asOwner);
    }

    @Override
    public List<String> relationName(List<String> written) {
        if (isInView() || written.equals(List.of(WriteQuery.GIVEN))) {
            return written;
        }
        Optional<String> system = SystemCatalog.relation(written).map(SystemCatalog.Relation::qualifiedName);
        Optional<String> name = system.isPresent() && written.size() == 1
                ? system
                : resolve(written).map(system::orElse);
        return name.map(List::of).orElse(written);
    }

    /** Any schema that is written counts as declared. A policy, and a name that contains its schema, also reach {@code public}. */
    private Optional<String> resolve(List<String> written) {
        SearchPath reached = isPolicy || written.getLast().contains(".")
                ? new SearchPath(Lists.append(path.schemas(), SearchPath.PUBLIC))
                : path;
        return reached.resolve(written, Set.copyOf(written.subList(0, written.size() - 1)), this::hasRelation);
    }

    @Override
    public String functionName(String written) {
        return isInView() ? written : definedName(written).orElse(written);
    }

    /** The names in a view's query were resolved when it was defined. */
    private boolean isInView() {
        return viewDepth > 0;
    }

    @Override
    public boolean hasRelation(String name) {
        return definitions.view(name).isPresent() || tables.apply(name).isPresent();
    }

    @Override
    public List<String> asOwner(List<String> relation) {
        String name = String.join(".", relation);
        if (definitions.view(name).isPresent()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "A SECURITY DEFINER function cannot read the plain view " + name,
                    "Read its tables, or make it a materialized view.");
        }
        return hasRelation(name) ? List.of(AS_OWNER + name) : relation;
    }

    private LogicalType typeOf(TableColumn column) {
        boolean isText = isPolicy
                && column.textType()
                        .filter(type -> type.family() == TextType.Family.OPAQUE
                                || (type.family() == TextType.Family.ENUM
                                        && definitions.types().labels(type).isEmpty()))
                        .isPresent();
        return isText ? VarCharType.STRING_TYPE : column.logical().copy(true);
    }

    /** For the hint at an unknown table. */
    public void suggest(Supplier<List<String>> names) {
        tableNames = names;
    }

    @Override
    public List<String> tableNames() {
        return tableNames.get();
    }

    public Optional<ProjectRelations.Computed> computed() {
        return Optional.ofNullable(computed);
    }

    @Override
    public PlanningContext context() {
        return context;
    }

    @Override
    public NamedQueries namedQueries() {
        return namedQueries;
    }

    @Override
    public ZoneId zone() {
        return now.getZone();
    }

    @Override
    public Optional<Instant> now() {
        hasGivenClock = true;
        return Optional.of(now.toInstant());
    }

    @Override
    public UserTypes types() {
        return definitions.types().withSearchPath(path.schemas());
    }

    @Override
    public Optional<Statement.CreateAs> expandedView(List<String> name) {
        return definitions.view(String.join(".", name));
    }

    @Override
    public <T> T inView(List<String> name, Supplier<T> bind) {
        Set<String> outer = named;
        outer.add(String.join(".", name));
        named = views.inputs().computeIfAbsent(String.join(".", name), first -> new HashSet<>());

        viewDepth++;
        try {
            return bind.get();
        } finally {
            viewDepth--;
            named = outer;
        }
    }

    private Optional<String> definedName(String function) {
        return Stream.concat(
                        path.schemas().stream().map(schema -> SearchPath.qualified(schema, function)),
                        Stream.of(function))
                .filter(definitions::hasFunction)
                .findFirst();
    }

    /** Whether the project defines it in Java, in Python or in Flink's dialect, or over sources, so that only the engine can call it. */
    public boolean needsEngine(String function) {
        return definedName(function)
                .filter(name -> !definitions.isExpandableFunction(name))
                .isPresent();
    }

    @Override
    public Optional<Table> table(List<String> written) {
        String name = String.join(".", written);
        SystemCatalog.Relation system =
                isPolicy ? null : SystemCatalog.named(name).orElse(null);
        if (system != null) {
            return Optional.of(table(name, system.type(), List.of(), new StoredRows(system)));
        }
        String stored = isPolicy && isReadAsOwner(name) ? name.substring(AS_OWNER.length()) : name;
        return Optional.ofNullable(read.get(name))
                .or(() -> tables.apply(stored))
                .map(table -> {
                    read.put(name, table);
                    named.add(table.name());
                    List<TableColumn> columns = stored.equals(table.name()) ? table.columns() : table.storedColumns();
                    // Any cell can be NULL: other programs can write a table's topic.
                    RowType type =
                            new RowType(map(columns, column -> new RowType.RowField(column.name(), typeOf(column))));
                    return table(name, type, table.visibleKey(), new StoredRows(null));
                });
    }

    private Table table(String name, RowType type, List<String> key, StoredRows rows) {
        RowType stored = (RowType) NamedType.erased(type);
        ScanNode.Source source = new ScanNode.Source(
                new CatalogTable(
                        ObjectIdentifier.of("millrace", "public", name),
                        new CatalogTable.Definition(
                                List.of(), List.of(), key, List.of(), List.of(), null, Map.of(), "")),
                stored,
                List.of(),
                rows);
        return new Table(
                type,
                key,
                List.of(),
                LostOrder.NONE,
                () -> new Relation(new ScanNode(
                        source,
                        map(stored.getFields(), field -> context.column(field.getName(), field.getType())),
                        Lists.range(type.getFieldCount()))));
    }

    /** Empty for a relation of the project. */
    static Optional<SystemCatalog.Relation> systemRelationOf(ScanNode scan) {
        return Optional.ofNullable(((StoredRows) scan.source().connector()).system);
    }

    /** A source that takes over no part of a query. */
    private record StoredRows(SystemCatalog.@Nullable Relation system) implements DynamicTableSource {
        @Override
        public DynamicTableSource copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "stored rows";
        }
    }
}
