package io.millrace.server.replica;

import io.millrace.app.pipeline.QueryScan;
import io.millrace.base.SearchPath;
import io.millrace.optimizer.build.Relation;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.image.ReadSchema;
import io.millrace.sql.plan.ViewColumns;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.Reader;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The relations of a replica. It computes plain views over served tables, and reads no source and runs no user code. */
final class PublishedRelations implements ProjectRelations {
    private static final String ASK_LEADER = "Send the query to 'millrace up', or create a materialized view of it.";

    private final ServedTables served;
    private final ViewEngine engine;
    private volatile Known known;

    /** @param columns those that have been described, by name */
    private record Known(
            ReadSchema schema,
            long tablesRevision,
            ReadDefinitions definitions,
            RelationInputs inputs,
            Map<String, String> ids,
            Map<String, TableDescriptor> columns,
            Map<String, PlannedScript> plans) {
        Known(ReadSchema schema, long tablesRevision, ReadDefinitions definitions) {
            this(
                    schema,
                    tablesRevision,
                    definitions,
                    ReadSchema.inputsOf(schema.relations()),
                    schema.relations().stream()
                            .collect(Collectors.toMap(
                                    ReadSchema.Relation::name, ReadSchema.Relation::id, (first, second) -> first)),
                    new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>());
        }
    }

    PublishedRelations(ServedTables served, ViewEngine engine) {
        this(served, engine, new Known(ReadSchema.EMPTY, -1, ReadDefinitions.NONE));
    }

    private PublishedRelations(ServedTables served, ViewEngine engine, Known known) {
        this.engine = engine;
        this.served = served;
        this.known = known;
    }

    /** For one thread. */
    void setSchema(ReadSchema schema) {
        known = new Known(schema, served.revision(), schema.definitions().parse());
    }

    /** The columns of views depend on those of tables. For the same thread. */
    void followTables() {
        Known last = known;
        if (last.tablesRevision() != served.revision()) {
            known = new Known(last.schema(), served.revision(), last.definitions());
        }
    }

    @Override
    public ProjectRelations pinned() {
        return new PublishedRelations(served, engine, known);
    }

    @Override
    public List<Relation> list() {
        Known now = known;
        return now.schema().relations().stream()
                .map(each -> new Relation(
                        each.name(), each.kind(), each.query(), now.columns().get(each.name())))
                .toList();
    }

    @Override
    public String idOf(String relation) {
        return known.ids().getOrDefault(relation, relation);
    }

    @Override
    public Set<String> schemas() {
        return known.schema().schemas();
    }

    @Override
    public String timeZone() {
        return known.schema().timeZone();
    }

    @Override
    public ReadDefinitions definitions() {
        return known.definitions();
    }

    @Override
    public void describe(String name, boolean isRead) {
        Known now = known;
        if (now.schema().definitions().engineViews().containsKey(name)) {
            now.columns()
                    .put(
                            name,
                            QueryScan.descriptor(name, plan(now, name).sinks().get(0)));
        }
        now.columns().computeIfAbsent(name, first -> {
            List<TableColumn> published = now.schema().relations().stream()
                    .filter(relation -> relation.name().equals(name))
                    .flatMap(relation -> relation.columns().stream())
                    .map(column -> new TableColumn(column.name(), column.type()))
                    .toList();
            if (!published.isEmpty()) {
                return TableDescriptor.appendOnly(name, published, name);
            } else if (now.definitions().view(name).isEmpty()) {
                throw needsLeader(name);
            }
            return ViewColumns.of(
                    name, now.definitions(), table -> served.find(table).map(ServedTable::descriptor));
        });
    }

    @Override
    public Set<String> inputsOf(List<String> names, boolean alsoOfMaterialized) {
        return known.inputs().of(names, alsoOfMaterialized);
    }

    @Override
    public boolean mayRead(String name, UserRights rights) {
        return rights.isOperator()
                || (known.schema().definitions().hasView(name)
                        && ProjectRelations.rightsBehind(name, known.inputs(), rights)
                                .filter(wider -> inputsOf(List.of(name), false).stream()
                                        .flatMap(input -> served.find(input).stream())
                                        .allMatch(table -> wider.mayRead(table.descriptor())))
                                .isPresent());
    }

    @Override
    public Scannable rows(String name, Reader reader) {
        PlannedScript query = plan(known, name);
        if (!mayRead(name, reader.rights())) {
            throw ProjectRelations.denied(name);
        }
        TableDescriptor columns = QueryScan.descriptor(name, query.sinks().get(0));
        return new Scannable(columns, -1, () -> engine.open(query, columns, reader));
    }

    private PlannedScript plan(Known now, String name) {
        return now.plans()
                .computeIfAbsent(
                        name,
                        first -> engine.plan(
                                name,
                                now.schema().definitions().engineScript(name).orElseThrow(() -> needsLeader(name)),
                                now.inputs().of(List.of(name), false).stream()
                                        .sorted()
                                        .flatMap(input -> served.find(input).stream())
                                        .map(ServedTable::descriptor)
                                        .toList()));
    }

    @Override
    public Computed compute(String query, SearchPath path, ZoneId zone, UserRights rights) {
        throw new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "a read replica cannot run this query, which needs the engine or a function that only the leader has",
                ASK_LEADER);
    }

    private static SqlFailure needsLeader(String name) {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "a read replica cannot compute \"" + name
                        + "\": it reads only served tables, and views of them without variables, hints, or functions in Java or Python",
                ASK_LEADER);
    }
}
