package io.millrace.server.running;

import io.millrace.app.pipeline.QueryScan;
import io.millrace.engine.align.Read;
import io.millrace.engine.align.TablePoint;
import io.millrace.engine.align.Timeline;
import io.millrace.kafka.ProcessLead;
import io.millrace.planner.PortableDefinitions;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableState;
import io.millrace.server.catalog.CatalogImage;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ImageSource;
import io.millrace.server.image.ProjectImage;
import io.millrace.server.image.ReadImage;
import io.millrace.server.image.ReadRules;
import io.millrace.server.image.ReadSchema;
import io.millrace.server.image.TableCondition;
import io.millrace.server.image.TableStatus;
import io.millrace.sql.table.ProjectRelations;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes the {@link ReadImage} of the project that runs here, and waits for its pipelines on behalf of replicas. */
public final class LeaderImage implements ImageSource {
    /** A larger frontier, as of a table over many files, is sent only on request. */
    private static final int MAX_PUBLISHED_SOURCES = 512;

    private final String projectId;
    private final ProjectPipelineFactory factory;
    private final Supplier<ProjectImage> images;
    private final Timeline timeline;
    private final TableWarnings conditions;
    private final BooleanSupplier isStarting;

    // Of the thread that captures.
    private final Map<String, KnownPoint> points = new HashMap<>();
    private @Nullable KnownSchema schema;
    private @Nullable ReadImage committed;

    private record KnownPoint(TablePoint own, TablePoint anonymous) {}

    /** @param names those of the relations that may be served; null if a file cannot be read */
    private record KnownSchema(
            ProjectCatalog catalog,
            Map<String, CatalogImage.Identity> identities,
            long tablesRevision,
            ReadSchema schema,
            @Nullable Set<String> names) {}

    public LeaderImage(
            String projectId,
            ProjectPipelineFactory factory,
            Supplier<ProjectImage> images,
            TableWarnings conditions,
            BooleanSupplier isStarting) {
        this.projectId = projectId;
        this.factory = factory;
        this.images = images;
        this.timeline = factory.graph().timeline();
        this.conditions = conditions;
        this.isStarting = isStarting;
    }

    @Override
    public String projectId() {
        return projectId;
    }

    @Override
    public @Nullable ReadImage capture() {
        CatalogImage before = factory.catalog().image();
        ProjectImage project = images.get();
        if (!before.hasUnfinishedChange()
                && project.definitions().equals(factory.plans().catalog())) {
            ReadImage image = current(project);
            // DDL is recorded before it takes effect, so an unchanged revision shows that none has begun meanwhile.
            if (factory.catalog().image().revision() == before.revision()) {
                committed = image;
                return image;
            }
        }
        ReadImage last = committed;
        return last == null
                ? null
                : last.during(
                        factory.servedTables().policies(),
                        statuses(last.tables().keySet(), this::publishedPoint));
    }

    @Override
    public Object version() {
        return List.of(
                factory.catalog().image().revision(),
                images.get().revision(),
                factory.servedTables().revision(),
                factory.servedTables().policies(),
                isStarting.getAsBoolean());
    }

    private ReadImage current(ProjectImage project) {
        boolean hasStarted = !isStarting.getAsBoolean();
        KnownSchema known = schema(project, hasStarted);
        List<ServedTable> written = factory.written();
        RowPolicies policies = factory.servedTables().policies();
        Map<String, ReadImage.Table> tables = new HashMap<>();
        written.forEach(table -> tables.put(table.descriptor().name(), ReadImage.Table.of(table, policies)));
        // A rename of an editable table that waits is recognized by the entry of the old name.
        boolean isSettled = hasStarted && factory.editable().problem() == null;
        return new ReadImage(
                project.revision(),
                known.schema().with(policies.privileges()),
                tables,
                statuses(tables.keySet(), this::publishedPoint),
                isSettled ? known.names() : null);
    }

    /** Plans add the columns of sources. While the project starts they arrive constantly, so they are taken once, afterwards. */
    private KnownSchema schema(ProjectImage project, boolean hasStarted) {
        ProjectCatalog catalog = project.definitions();
        long tablesRevision = hasStarted ? factory.servedTables().revision() : -1;
        KnownSchema known = schema;
        if (known == null
                || !known.catalog().equals(catalog)
                || known.tablesRevision() != tablesRevision
                || !known.identities().equals(project.recorded().identities())) {
            ReadSchema taken = schemaOf(catalog, project.recorded());
            Set<String> names = taken.relations().stream()
                    .filter(relation -> relation.kind() != ProjectRelations.Kind.VIEW)
                    .map(ReadSchema.Relation::name)
                    .collect(Collectors.toUnmodifiableSet());
            known = new KnownSchema(
                    catalog,
                    project.recorded().identities(),
                    tablesRevision,
                    taken,
                    catalog.files().stream().allMatch(file -> file.error() == null) ? names : null);
            schema = known;
            points.clear();
        }
        return known;
    }

    private ReadSchema schemaOf(ProjectCatalog catalog, CatalogImage recorded) {
        PortableDefinitions definitions = catalog.forReads().portable();
        RelationInputs inputs = new RelationInputs(catalog);
        Map<String, PlannedTable> planned = new HashMap<>();
        factory.graph()
                .newestVersions()
                .forEach(script -> script.tables().forEach(table -> planned.putIfAbsent(table.name(), table)));
        List<ReadSchema.Relation> relations = DefinedRelations.relationsOf(catalog).stream()
                .map(relation -> new ReadSchema.Relation(
                        relation.name(),
                        relation.kind(),
                        definitions.hasView(relation.name()) ? relation.query() : "",
                        relation.kind().isServed()
                                ? List.of()
                                : columns(catalog, relation.name(), planned.get(relation.name())),
                        inputs.direct(relation.name()),
                        recorded.idOf(relation.name())))
                .toList();
        return new ReadSchema(catalog.names().schemas(), relations, definitions)
                .in(ZoneId.systemDefault().getId());
    }

    private static List<ReadSchema.Column> columns(
            ProjectCatalog catalog, String name, @Nullable PlannedTable planned) {
        return planned == null
                ? catalog.forReads().declaredColumns(name).stream()
                        .map(column -> new ReadSchema.Column(column.getKey(), column.getValue()))
                        .toList()
                : QueryScan.descriptor(name, planned).columns().stream()
                        .map(column -> new ReadSchema.Column(column.name(), column.type()))
                        .toList();
    }

    private @Nullable TablePoint publishedPoint(String topic) {
        TablePoint point = timeline.lastPoint(topic);
        if (point == null || point.frontier().size() > MAX_PUBLISHED_SOURCES) {
            return null;
        }
        KnownPoint known = points.get(topic);
        if (known == null || !known.own().equals(point)) {
            known = new KnownPoint(point, point.anonymous());
            points.put(topic, known);
        }
        return known.anonymous();
    }

    /** @param pointOf by topic */
    private Map<String, TableStatus> statuses(
            Collection<String> names, Function<String, @Nullable TablePoint> pointOf) {
        CatalogImage catalog = factory.catalog().image();

        Map<String, TableStatus> statuses = new HashMap<>();
        for (String name : names) {
            if (catalog.locks(name)) {
                statuses.put(name, TableStatus.of(new TableCondition.Altered()));
            } else {
                factory.servedTables()
                        .find(name)
                        .ifPresent(table -> statuses.put(
                                name,
                                status(table, pointOf.apply(table.descriptor().topic()))));
            }
        }
        return statuses;
    }

    private TableStatus status(ServedTable table, @Nullable TablePoint point) {
        TableDescriptor descriptor = table.descriptor();
        List<TableCondition> all = new ArrayList<>(conditions.of(
                descriptor, factory.servedTables().policies().byTable().containsKey(descriptor.name())));
        all.addAll(conditions.ofRows(table));
        if (table.isHeld() || table.state().word() == TableState.Word.CATCHING_UP) {
            all.add(new TableCondition.Refilling());
        }
        if (factory.servedTables().policies().heldBack().contains(descriptor.name())) {
            all.add(new TableCondition.EarlierPolicies());
        }
        return new TableStatus(
                all,
                timeline.writerOf(descriptor.topic()),
                timeline.writerWithoutPoint(descriptor.topic()) != null,
                point);
    }

    @Override
    public ImageLog.Answer answer(ImageLog.Request request) throws InterruptedException {
        ProcessLead.currentGate().confirm(ReadRules.ACKNOWLEDGED_TIMEOUT); // a successor may have acknowledged more
        List<ServedTable> tables = request.tables().stream()
                .flatMap(name -> factory.servedTables().find(name).stream())
                .toList();
        Read read = timeline.read(ReservedPoint.topics(tables));
        Duration timeout = Duration.ofMillis(
                Math.max(0, Math.min(request.timeoutMillis(), ReadRules.ACKNOWLEDGED_TIMEOUT.toMillis())));
        boolean wantsPoint = request.goal() == ImageLog.Goal.POINT;
        boolean isReached =
                wantsPoint ? read.awaitPoint((topic, ends) -> {}, timeout) : read.awaitAcknowledged(timeout);
        return new ImageLog.Answer(
                request.id(),
                isReached && tables.size() == request.tables().size(),
                statuses(request.tables(), topic -> {
                    TablePoint point = wantsPoint ? read.pointOf(topic) : timeline.lastPoint(topic);
                    return point == null ? null : point.anonymous();
                }));
    }
}
