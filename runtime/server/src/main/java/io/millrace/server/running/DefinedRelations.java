package io.millrace.server.running;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.QueryScan;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.optimizer.build.Relation;
import io.millrace.plan.type.Kind;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.Readers;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.StatementKind;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.image.ProjectImage;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.UncommittedTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.Reader;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The views and sources of the project's newest catalog, for SQL clients. Each is read by a pipeline that lasts as long as its scan. */
public final class DefinedRelations implements ProjectRelations {

    private static final int MAX_KEPT_QUERIES = 64;
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
    private static final String QUERY_FILE = "$query.sql";

    private final Supplier<@Nullable ProjectPipelineFactory> started;
    private final Supplier<ProjectImage> images;
    private final Semaphore scans;
    private final UncommittedTables uncommitted;

    /** Null if it follows the project. */
    private final @Nullable Known pinned;

    private final AtomicReference<@Nullable Known> known = new AtomicReference<>();

    /** What is known about one catalog. */
    private record Known(
            ProjectPipelineFactory factory,
            ProjectCatalog catalog,
            List<Relation> relations,
            Map<String, TableDescriptor> columns,
            Map<String, PlannedScript> plans,
            Map<String, PlannedScript> queries,
            Map<String, SqlFailure> failures,
            RelationInputs inputs) {
        Known(ProjectPipelineFactory factory, ProjectCatalog catalog) {
            this(
                    factory,
                    catalog,
                    relationsOf(catalog),
                    new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>(),
                    new RelationInputs(catalog));
        }
    }

    /** @param started gives null until the project has started */
    public DefinedRelations(Supplier<@Nullable ProjectPipelineFactory> started, Supplier<ProjectImage> images) {
        this(started, images, new Semaphore(QueryScan.MAX_OPEN), null, UncommittedTables.NONE);
    }

    private DefinedRelations(
            Supplier<@Nullable ProjectPipelineFactory> started,
            Supplier<ProjectImage> images,
            Semaphore scans,
            @Nullable Known pinned,
            UncommittedTables uncommitted) {
        this.uncommitted = uncommitted;
        this.started = started;
        this.images = images;
        this.scans = scans;
        this.pinned = pinned;
    }

    @Override
    public ProjectRelations pinned() {
        if (started.get() == null) {
            return ProjectRelations.NONE;
        }
        ProjectImage image = images.get();
        return new DefinedRelations(started, () -> image, scans, known(() -> image), uncommitted);
    }

    /** The relations as a transaction has defined them. */
    public ProjectRelations of(ProjectCatalog catalog, UncommittedTables tables) {
        return new DefinedRelations(
                started, images, scans, new Known(Objects.requireNonNull(started.get()), catalog), tables);
    }

    @Override
    public UncommittedTables uncommitted() {
        return uncommitted;
    }

    private @Nullable Known known() {
        return known(images);
    }

    private @Nullable Known known(Supplier<ProjectImage> image) {
        ProjectPipelineFactory factory = started.get();
        if (factory == null || pinned != null) {
            return pinned;
        }
        ProjectCatalog catalog = image.get().definitions();
        return known.updateAndGet(
                last -> last != null && last.catalog().equals(catalog) ? last : new Known(factory, catalog));
    }

    static List<Relation> relationsOf(ProjectCatalog catalog) {
        Map<String, Relation> byName = new TreeMap<>();
        for (Definition definition : catalog.definitions().relations()) {
            Kind kind = kindOf(definition);
            String name = definition.place().name().text();
            if (definition.isInUse() && (!byName.containsKey(name) || definition.isWritten())) {
                byName.put(name, new Relation(name, kind, ClientDdl.queryOf(definition.create()), null));
            }
        }
        return List.copyOf(byName.values());
    }

    public static Kind kindOf(Definition definition) {
        if (definition.isMaintained()) {
            return Kind.MATERIALIZED_VIEW;
        } else if (definition.create().kind() == StatementKind.CREATE_VIEW) {
            return Kind.VIEW;
        }
        return EditableSyntax.isPlainTable(definition.create()) ? Kind.TABLE : Kind.SOURCE;
    }

    @Override
    public List<Relation> list() {
        Known now = known();
        return now == null
                ? List.of()
                : now.relations().stream()
                        .map(each -> new Relation(
                                each.name(),
                                each.kind(),
                                each.query(),
                                now.columns().get(each.name())))
                        .toList();
    }

    @Override
    public String idOf(String relation) {
        return images.get().recorded().idOf(relation);
    }

    @Override
    public Set<String> schemas() {
        Known now = known();
        return now == null ? Set.of() : now.catalog().names().schemas();
    }

    @Override
    public String timeZone() {
        return ZoneId.systemDefault().getId();
    }

    @Override
    public ReadDefinitions definitions() {
        Known now = known();
        return now == null ? ReadDefinitions.NONE : now.catalog().forReads();
    }

    /** For the catalog, the plans of running pipelines have the columns of most relations, and spare loading the planner. */
    @Override
    public void describe(String name, boolean isRead) {
        Known now = Objects.requireNonNull(known());
        if (!isRead && !now.columns().containsKey(name) && !uncommitted.hidden().contains(name)) {
            now.factory().graph().newestVersions().stream()
                    .flatMap(script -> script.tables().stream())
                    .filter(table -> table.name().equals(name))
                    .findFirst()
                    .ifPresent(table -> now.columns().putIfAbsent(name, QueryScan.descriptor(name, table)));
        }
        if (!isRead && !now.columns().containsKey(name)) {
            // An import can have thousands of tables that no pipeline reads.
            List<TableColumn> declared = now.catalog().forReads().declaredColumns(name).stream()
                    .map(column -> new TableColumn(column.getKey(), column.getValue()))
                    .toList();
            if (!declared.isEmpty()) {
                now.columns().putIfAbsent(name, TableDescriptor.appendOnly(name, declared, name));
            }
        }
        if (isRead || !now.columns().containsKey(name)) {
            var unused = plan(now, name);
        }
    }

    private static PlannedScript plan(Known now, String name) {
        PlannedScript query = now.plans().get(name);
        SqlFailure failure = now.failures().get(name);
        if (failure != null) {
            throw failure;
        } else if (query == null) {
            try {
                query = plan(now.factory().plans(), now.catalog(), name);
            } catch (MillraceException e) {
                failure = new SqlFailure(SqlState.MALFORMED_QUERY, String.valueOf(e.getMessage()), e.hint());
                if (e.code() == ErrorCode.SQL) { // a file or an event that is missing now may appear
                    now.failures().put(name, failure);
                }
                throw failure;
            }
            now.columns().put(name, QueryScan.descriptor(name, query.sinks().get(0)));
            now.plans().put(name, query);
        }
        return query;
    }

    /** Plans a query for all rows of a table or view. */
    public static PlannedScript plan(ProjectPlans plans, ProjectCatalog catalog, String name) {
        return planStatement(plans, catalog, Readers.of(name, dialectOf(catalog, name)));
    }

    private static SqlDialect dialectOf(ProjectCatalog catalog, String name) {
        boolean isFlink = catalog.definitions().relations().stream()
                .anyMatch(each ->
                        each.place().name().text().equals(name) && each.create().dialect() == SqlDialect.FLINK);
        return isFlink ? SqlDialect.FLINK : SqlDialect.POSTGRES;
    }

    /** Plans a statement as if it were a file of the project. */
    public static PlannedScript planStatement(ProjectPlans plans, ProjectCatalog catalog, String statement) {
        return planStatement(plans, catalog, statement, Set.of());
    }

    /** @param dropped see {@link ProjectPlans#tryOut} */
    public static PlannedScript planStatement(
            ProjectPlans plans, ProjectCatalog catalog, String statement, Set<String> dropped) {
        SqlFile file = new SqlFile(QUERY_FILE, statement);
        ProjectCatalog extended = catalog.with(ProjectFile.read(QUERY_FILE, () -> file, Map.of()));
        return plans.tryOut(
                extended,
                extended.pipelines().stream()
                        .filter(each -> each.file().path().equals(QUERY_FILE))
                        .findFirst()
                        .orElseThrow(),
                dropped);
    }

    @Override
    public Set<String> inputsOf(List<String> names, boolean alsoOfMaterialized) {
        Known now = known();
        return now == null ? Set.of() : now.inputs().of(names, alsoOfMaterialized);
    }

    @Override
    public boolean mayRead(String name, UserRights rights) {
        Known now = Objects.requireNonNull(known());
        try {
            return rights.isOperator()
                    || ProjectRelations.rightsBehind(name, now.inputs(), rights)
                            .filter(wider -> mayRead(now.factory(), name, plan(now, name), wider))
                            .isPresent();
        } catch (SqlFailure | MillraceException e) {
            return false;
        }
    }

    /**
     * Without a grant, a user gets only what it could read from the project's broker itself. Anything else is read with the server's own access:
     * files, databases, other brokers, models, and what a hint may redirect.
     */
    private static boolean mayRead(
            ProjectPipelineFactory factory, String name, PlannedScript query, UserRights rights) {
        PipelineRuntime runtime = factory.plans().runtime();
        String broker = factory.project().bootstrapServers();
        return (rights.permission(name, Privilege.SELECT).isExplicit()
                        || (Set.of(broker).containsAll(runtime.brokers(query))
                                && !query.sql().contains("/*+")
                                && query.compiled().optionsOfModels().isEmpty()))
                && query.tables().stream()
                        .filter(table -> !table.isSink() && !table.options().isEmpty())
                        .allMatch(table -> table.isServed()
                                ? rights.mayReadTableOf(ProjectGraph.topic(table), table.name())
                                : mayReadSource(runtime.traits(), broker, table, rights));
    }

    private static boolean mayReadSource(TableTraits traits, String broker, PlannedTable source, UserRights rights) {
        Permission project = rights.permission(source.name(), Privilege.SELECT);
        return traits.isInKafka(source)
                ? project.isHeld()
                        && traits.sourceTopics(source, broker).stream()
                                .allMatch(topic -> rights.mayReadSource(topic, project))
                : project.isExplicit();
    }

    @Override
    public Scannable rows(String name, Reader reader) {
        Known now = Objects.requireNonNull(known());
        if (!mayRead(name, reader.rights())) {
            throw ProjectRelations.denied(name);
        }
        PlannedScript query = plan(now, name);
        TableDescriptor columns = QueryScan.descriptor(name, query.sinks().get(0));
        return new Scannable(columns, -1, () -> open(now.factory(), query, columns, reader));
    }

    /** Only the copy of a database's table is worth another plan: it may have to fetch each column that is read, and then keeps it. */
    @Override
    public Scannable rows(String name, List<String> used, Reader reader) {
        Scannable whole = rows(name, reader);
        Known now = Objects.requireNonNull(known());
        TableDescriptor columns = whole.descriptor();
        if (used.size() == columns.columns().size()
                || plan(now, name).sources().stream()
                        .noneMatch(now.factory().plans().runtime().traits()::copiesDatabase)) {
            return whole;
        }
        try {
            PlannedScript query = planKept(now, Readers.of(name, used, dialectOf(now.catalog(), name)));
            return new Scannable(columns, -1, () -> open(now.factory(), query, columns, reader));
        } catch (MillraceException e) {
            throw QueryScan.failure(name, e);
        }
    }

    private static PlannedScript planKept(Known now, String script) {
        if (now.queries().size() > MAX_KEPT_QUERIES) {
            now.queries().clear();
        }
        PlannedScript plan = Objects.requireNonNullElseGet(
                now.queries().get(script), () -> planStatement(now.factory().plans(), now.catalog(), script));
        now.queries().put(script, plan);
        return plan;
    }

    @Override
    public Computed compute(String query, SearchPath path, ZoneId zone, UserRights rights) {
        Known now = known();
        if (now == null) {
            return ProjectRelations.super.compute(query, path, zone, rights);
        } else if (!rights.isOperator()) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    "only operators can run a query that needs the engine, such as one with a Java function or a pattern",
                    "An operator can create a view of it.");
        }
        try {
            PlannedScript plan = planKept(now, Readers.of(query, path, zone));
            TableDescriptor columns =
                    QueryScan.descriptor("$query", plan.sinks().get(0));
            return new Computed(
                    columns, reader -> new Scannable(columns, -1, () -> open(now.factory(), plan, columns, reader)));
        } catch (MillraceException e) {
            throw new SqlFailure(SqlState.MALFORMED_QUERY, String.valueOf(e.getMessage()), e.hint());
        }
    }

    private Scannable.Scan open(
            ProjectPipelineFactory factory, PlannedScript query, TableDescriptor columns, Reader reader) {
        return QueryScan.limitedBy(scans, columns.name(), () -> {
            requireFeeds(factory, query);
            awaitCommits(factory, query, reader);
            return new QueryScan(factory.plans().runtime(), query, columns, reader, scans::release);
        });
    }

    /** The topic of a feed that no pipeline runs is empty or out of date. */
    private static void requireFeeds(ProjectPipelineFactory factory, PlannedScript query) {
        TableTraits traits = factory.plans().runtime().traits();
        for (PlannedTable source : query.sources()) {
            if (traits.isFed(source)
                    && !traits.receivesUnread(source)
                    && factory.graph().shownVersions().values().stream()
                            .flatMap(script -> script.sources().stream())
                            .noneMatch(other -> traits.sharesFeed(source, other))) {
                throw new SqlFailure(
                        SqlState.SQL_UNAVAILABLE,
                        "table \"" + source.name() + "\" gets its rows only while a pipeline reads it, and none does",
                        "Create a materialized view over it, or query it with 'millrace sql'.");
            }
        }
    }

    /** A scan starts a pipeline, beside which this wait is short. */
    private static void awaitCommits(ProjectPipelineFactory factory, PlannedScript query, Reader reader) {
        TableTraits traits = factory.plans().runtime().traits();
        try {
            for (PlannedTable source : query.sources()) {
                if (traits.copiesDatabase(source)
                        && !traits.comparison(source, factory.project().bootstrapServers())
                                .awaitCommits(COMMIT_TIMEOUT)) {
                    reader.warn()
                            .accept("Table " + source.name() + " may lack the newest transactions of its database.");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlFailure(SqlState.CANCELED, "the read was interrupted");
        }
    }
}
