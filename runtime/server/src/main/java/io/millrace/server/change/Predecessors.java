package io.millrace.server.change;

import io.millrace.app.pipeline.MovedTables;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.LogContinuity;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.OptionMeaning;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored state that belongs to a pipeline's tables, under whichever name it was computed: after a file or a view was renamed, a
 * statement has moved to another file, or a removed file has returned. It changes nothing. Thread-safe.
 */
public final class Predecessors {
    private final VersionChange.Context context;
    private final ProjectPlans plans;
    private final ProjectGraph graph;
    private final StoredVersions stored;
    private final PipelineStates states;
    private final Renames renames;

    /**
     * The version that was the last to write some of a script's tables.
     *
     * @param folder where its state is
     * @param tables those destinations, as the script declares them; empty if the script computes the version's table under another name
     * @param canFork whether the script can start from that state
     * @param overRenamedSources see {@link Renames#overRenamedSources}
     */
    public record Predecessor(
            Version version,
            Path folder,
            List<Destination> tables,
            boolean canFork,
            Supplier<Optional<Renames.Match>> overRenamedSources) {
        String pipeline() {
            return version.pipeline();
        }

        /** For a message about its successor. */
        public String describe(String successor) {
            return (pipeline().equals(successor) ? "its last version" : pipeline())
                    + (hasExpired() ? ", whose state has expired" : "");
        }

        /** Whether its state was deleted; what that included and had delivered is still known. */
        boolean hasExpired() {
            return StoredProgress.isSummary(folder);
        }
    }

    public Predecessors(
            VersionChange.Context context,
            ProjectPlans plans,
            ProjectGraph graph,
            StoredVersions stored,
            Renames renames) {
        this.renames = renames;
        this.context = context;
        this.plans = plans;
        this.graph = graph;
        this.stored = stored;
        this.states = context.project().states();
    }

    /** The context in which a stored version counts as the current one of its pipeline. */
    VersionChange.Context contextOf(Version version) {
        return VersionChange.Context.of(
                context.runtime(), context.project().withStates(stored.asCurrent(version)), graph, plans);
    }

    ProjectCatalog catalog() {
        return plans.catalog();
    }

    Optional<Version> current(String pipeline) {
        return stored.of(pipeline).stream().filter(Version::isCurrent).findFirst();
    }

    /**
     * The predecessors for the tables that the pipeline's current version, if it has one, does not write. The one whose state is of most use
     * comes first.
     */
    public List<Predecessor> of(String pipeline, PlannedScript script) {
        Version current = current(pipeline).orElse(null);
        List<Destination> open = new ArrayList<>(context.transitions().destinations(script));
        if (current != null) {
            Set<String> written = identities(current.script());
            open.removeIf(destination -> written.contains(MovedTables.identity(destination)));
        }
        if (open.isEmpty() || (current == null && states.folderOf(pipeline).isPresent())) {
            return List.of();
        }
        List<Version> versions = new ArrayList<>(stored.all());
        List<Version> own = stored.of(pipeline).stream()
                .filter(version -> !version.isCurrent())
                .toList();
        versions.removeIf(version -> version.pipeline().equals(pipeline));
        List<Predecessor> found = new ArrayList<>();
        // Its own state comes first for the tables that have not moved, and last for those that have.
        own.forEach(version -> add(version, pipeline, script, moved(version), open, found));
        versions.forEach(version -> add(version, pipeline, script, null, open, found));
        own.forEach(version -> add(version, pipeline, script, Set.of(), open, found));
        found.sort(Comparator.comparing((Predecessor each) -> !each.canFork())
                .thenComparing(each -> -each.tables().size()));
        if (current == null && mayBeRenamed(pipeline, script, found)) {
            underAnotherName(pipeline, script, versions)
                    .filter(renamed -> found.isEmpty()
                            || found.get(0).hasExpired()
                            || !canResume(found.get(0).version())
                            || hasCopyOf(renamed.version(), script))
                    .ifPresent(renamed -> found.add(0, renamed));
        }
        return found;
    }

    /** Whether the pipeline's file has returned unchanged, and nothing has touched its tables meanwhile. */
    public boolean isUnchangedReturn(String pipeline, PlannedScript script, List<Predecessor> found) {
        if (found.size() != 1) {
            return false;
        }
        Predecessor only = found.get(0);
        return only.pipeline().equals(pipeline)
                && only.canFork()
                && states.computeTheSame(only.version().script(), script)
                && Collections.disjoint(moved(only.version()), identities(script))
                && canResume(only.version());
    }

    private Set<String> identities(PlannedScript script) {
        return destinations(script).stream().map(MovedTables::identity).collect(Collectors.toSet());
    }

    /** None if a connector is gone: a removed pipeline must not keep others from starting. */
    private List<Destination> destinations(PlannedScript script) {
        try {
            return context.transitions().destinations(script);
        } catch (MillraceException e) {
            return List.of();
        }
    }

    private Set<String> moved(Version version) {
        return new MovedTables(states, version.pipeline()).read();
    }

    /**
     * Adds a version as the predecessor for those of the open destinations that it has written, and removes these.
     *
     * @param ignored destinations that do not count; null for a version of another pipeline
     */
    private void add(
            Version version,
            String pipeline,
            PlannedScript script,
            @Nullable Set<String> ignored,
            List<Destination> open,
            List<Predecessor> found) {
        Set<String> written = identities(version.script());
        List<Destination> tables = new ArrayList<>(open);
        tables.removeIf(destination -> !written.contains(MovedTables.identity(destination)));
        if (tables.isEmpty() || !hasProgress(version)) {
            return;
        }
        Set<String> excluded = ignored != null ? ignored : notReleased(version);
        tables.removeIf(destination -> excluded.contains(MovedTables.identity(destination))
                || (ignored == null && !mayContinue(version.script(), script, destination)));
        if (!tables.isEmpty()) {
            open.removeAll(tables);
            found.add(new Predecessor(
                    version,
                    stored.folder(version),
                    tables,
                    hasState(version) && haveTopics(script, tables),
                    matchOnce(version, pipeline, script)));
        }
    }

    /** The destinations that have moved elsewhere already, or that the pipeline's file still has. It plans nothing, since planning asks it. */
    private Set<String> notReleased(Version version) {
        Set<String> kept = new HashSet<>(moved(version));
        Pipeline pipeline = plans.catalog().pipeline(version.pipeline()).orElse(null);
        if (pipeline != null) {
            stored.of(pipeline.name()).stream()
                    .flatMap(each -> destinations(each.script()).stream())
                    .filter(destination ->
                            pipeline.file().error() != null || pipeline.writes().contains(destination.table()))
                    .forEach(destination -> kept.add(MovedTables.identity(destination)));
        }
        return kept;
    }

    /** Unrelated pipelines may write to the same topic or webhook. A destination without an address, such as the terminal, is no one's. */
    private boolean mayContinue(PlannedScript old, PlannedScript script, Destination destination) {
        if (sink(script, destination.table()).isServed()) {
            return true;
        }
        boolean hasLayers = ProjectGraph.readsServedTables(old) || ProjectGraph.readsServedTables(script);
        return destination.place().size() > 1
                && ((hasLayers
                                && old.sinks().stream()
                                        .anyMatch(sink -> sink.name().equals(destination.table())))
                        || old.sources().stream()
                                .anyMatch(source -> script.sources().stream()
                                        .anyMatch(its -> context.history().overlap(source, its))));
    }

    /** The names of the sinks outside Millrace that another pipeline has filled by another query. */
    List<String> withAnotherQuery(String pipeline, PlannedScript script, Predecessor predecessor) {
        List<String> sinks = predecessor.tables().stream()
                .map(Destination::table)
                .filter(table -> !sink(script, table).isServed())
                .toList();
        // An edit can move a statement to another pipeline of its file.
        boolean isEdit = predecessor.pipeline().equals(pipeline)
                || areInOneFile(predecessor.pipeline(), pipeline)
                || fileOf(predecessor.version().script())
                        .filter(file -> fileOf(script).equals(Optional.of(file)))
                        .isPresent();
        if (sinks.isEmpty() || isEdit) {
            return List.of();
        }
        StateMapping mapping = predecessor
                .overRenamedSources()
                .get()
                .map(Renames.Match::mapping)
                .orElseGet(() -> context.runtime().map(predecessor.version().script(), script));
        return sinks.stream()
                .filter(table -> mapping == null || !(mapping.isUnchanged(table) || mapping.formerName(table) != null))
                .toList();
    }

    /** A stored version names the file that it was started from, and may have moved since. */
    private boolean areInOneFile(String one, String other) {
        Optional<ProjectFile> file = plans.catalog().pipeline(one).map(Pipeline::file);
        return file.isPresent() && file.equals(plans.catalog().pipeline(other).map(Pipeline::file));
    }

    public static Optional<String> fileOf(PlannedScript script) {
        return script.files().stream().findFirst().map(SqlFile::name);
    }

    /** Another pipeline that has sent a sink of a new script the results of the same query, and still does, as after a file was copied. */
    Optional<String> original(String pipeline, PlannedScript script) {
        if (!stored.of(pipeline).isEmpty()) {
            return Optional.empty();
        }
        List<Destination> sinks = destinations(script).stream()
                .filter(each ->
                        each.place().size() > 1 && !sink(script, each.table()).isServed())
                .toList();
        for (Version other : sinks.isEmpty() ? List.<Version>of() : stored.all()) {
            Set<String> written =
                    other.isCurrent() && !isRemoved(other.pipeline()) ? identities(other.script()) : Set.of();
            List<Destination> shared = sinks.stream()
                    .filter(each -> written.contains(MovedTables.identity(each)))
                    .toList();
            StateMapping mapping = shared.isEmpty() || !hasState(other)
                    ? null
                    : context.runtime().map(other.script(), script);
            if (mapping != null && shared.stream().anyMatch(each -> mapping.isUnchanged(each.table()))) {
                return Optional.of(other.pipeline());
            }
        }
        return Optional.empty();
    }

    /** Whether another pipeline of the project is about to write each table that only the old version has. */
    boolean haveMoved(String pipeline, PlannedScript old, PlannedScript wanted) {
        List<String> kept = wanted.sinks().stream().map(PlannedTable::name).toList();
        List<String> gone = old.sinks().stream()
                .map(PlannedTable::name)
                .filter(table -> !kept.contains(table))
                .toList();
        return !gone.isEmpty()
                && gone.stream()
                        .allMatch(table -> plans.catalog().pipelines().stream()
                                .anyMatch(other -> !other.name().equals(pipeline)
                                        && other.writes().contains(table)
                                        && current(other.name()).isEmpty()));
    }

    /** Whether a file has only definitions. */
    private static boolean isEmpty(Pipeline pipeline) {
        return pipeline.statements().isEmpty() && pipeline.file().error() == null;
    }

    /** The events that a stored version includes, through all layers. */
    LayerHistory historyOf(Version version) {
        return new LayerHistory(context, plans, this, version);
    }

    /** Whether the project's files no longer define a pipeline. */
    public boolean isRemoved(String name) {
        return plans.catalog().pipeline(name).map(Predecessors::isEmpty).orElse(true);
    }

    /** Whether a predecessor may still be writing its tables. */
    boolean isActive(Version version) {
        return version.isCurrent() && (!isRemoved(version.pipeline()) || graph.knows(version.pipeline()));
    }

    private static PlannedTable sink(PlannedScript script, String table) {
        return script.sinks().stream()
                .filter(sink -> sink.name().equals(table))
                .findFirst()
                .orElseThrow();
    }

    boolean hasState(Version version) {
        return stored.asCurrent(version)
                .hasResumableState(
                        version.pipeline(), version.script(), context.runtime().traits());
    }

    private boolean hasProgress(Version version) {
        return stored.asCurrent(version)
                .hasProgress(
                        version.pipeline(), version.script(), context.runtime().traits());
    }

    /** The logs, of the script or of its readers, that might get earlier rows again because the state of their writer has expired. */
    List<String> logsAfterExpiry(
            String pipeline, PlannedScript script, Set<String> maintained, List<Predecessor> found) {
        Set<String> logs = new TreeSet<>();
        for (Predecessor expired :
                found.stream().filter(Predecessor::hasExpired).toList()) {
            StateMapping mapping = context.runtime().map(expired.version().script(), script);
            expired.tables().stream()
                    .filter(destination -> destination.kind() == Destination.Kind.LOG)
                    .map(Destination::table)
                    .filter(table -> !(sink(script, table).isServed() && maintained.contains(table)))
                    .filter(table -> mapping == null
                            || !mapping.isUnchanged(table)
                            || !LogContinuity.holdsWithoutState(mapping, table))
                    .forEach(logs::add);
            logs.addAll(context.appendOnly().logsBelow(pipeline, script, maintained));
        }
        return List.copyOf(logs);
    }

    /** State says nothing about a table whose topic was deleted. */
    private boolean haveTopics(PlannedScript script, List<Destination> tables) {
        return tables.stream()
                .map(destination -> sink(script, destination.table()))
                .filter(PlannedTable::isServed)
                .allMatch(table -> context.history().describe(table, ProjectGraph.topic(table)) != null);
    }

    /** A view that gets its first name back has state of its own, but that is outdated if it has run under the other name since. */
    private boolean mayBeRenamed(String pipeline, PlannedScript script, List<Predecessor> found) {
        if (script.sinks().size() != 1 || !script.sinks().get(0).isServed()) {
            return false;
        }
        return found.isEmpty()
                || found.get(0).hasExpired()
                || (found.get(0).canFork() && found.get(0).pipeline().equals(pipeline));
    }

    /** Whether a version has continued the script's table under another name. */
    private boolean hasCopyOf(Version version, PlannedScript script) {
        PlannedTable copy = version.script().sinks().get(0);
        return context.history().describe(copy, ProjectGraph.topic(copy)) != null
                && CopiedTopic.isCopy(
                        context.history().clients(copy),
                        ProjectGraph.topic(script.sinks().get(0)),
                        ProjectGraph.topic(copy));
    }

    private boolean canResume(Version version) {
        try {
            return gapSince(version) == null;
        } catch (MillraceException e) {
            return false; // its state is damaged
        }
    }

    /** Why a version that has state could not resume where it stopped; null if it could. */
    @Nullable
    String gapSince(Version version) {
        return context.history()
                .gapSince(version.script(), context.transitions().progress(version.pipeline(), stored.folder(version)));
    }

    /** The removed pipeline that has computed the same table, includes the most events, and has come furthest. */
    private Optional<Predecessor> underAnotherName(String pipeline, PlannedScript script, List<Version> versions) {
        Map<String, Version> last = new HashMap<>();
        versions.forEach(version -> last.putIfAbsent(version.pipeline(), version));
        List<Predecessor> same = last.values().stream()
                .filter(version -> isRemoved(version.pipeline()) && !isActive(version))
                .filter(version -> hasSameShape(version.script(), script) && hasState(version))
                .map(version -> new Predecessor(
                        version, stored.folder(version), List.of(), true, matchOnce(version, pipeline, script)))
                .filter(each ->
                        computesTheSame(each.version(), script, each.overRenamedSources()) && canResume(each.version()))
                .toList();
        return same.stream()
                .max(Comparator.comparing((Predecessor each) -> same.stream()
                                .allMatch(other -> historyOf(other.version()).isIncludedIn(each.version())))
                        .thenComparingLong(each -> context.transitions()
                                .progress(each.pipeline(), each.folder())
                                .last()
                                .epoch())
                        .thenComparing(Predecessor::pipeline));
    }

    /** Much cheaper than {@link #computesTheSame}. */
    private static boolean hasSameShape(PlannedScript one, PlannedScript other) {
        return one.sinks().size() == 1
                && one.sinks().get(0).isServed()
                && one.sources().size() == other.sources().size()
                && types(one.sinks().get(0)).equals(types(other.sinks().get(0)))
                && inputs(one).equals(inputs(other));
    }

    /** A served table may have been renamed too. */
    private static Set<Object> inputs(PlannedScript script) {
        return script.sources().stream()
                .filter(source -> !source.isServed())
                .<Object>map(source -> OptionMeaning.ofLog(source.options()))
                .collect(Collectors.toSet());
    }

    private static List<String> types(PlannedTable table) {
        return table.columns().stream().map(PlannedTable.Column::type).toList();
    }

    /** Whether a script computes one of a version's tables under another name. */
    boolean computesTheSame(Version old, String pipeline, PlannedScript script) {
        return computesTheSame(old, script, () -> overRenamedSources(old, pipeline, script));
    }

    private boolean computesTheSame(Version old, PlannedScript script, Supplier<Optional<Renames.Match>> match) {
        StateMapping mapping = servedInputs(old.script()).equals(servedInputs(script))
                ? context.runtime().map(old.script(), script)
                : match.get().map(Renames.Match::mapping).orElse(null);
        return mapping != null && script.sinks().stream().anyMatch(sink -> mapping.formerName(sink.name()) != null);
    }

    private static Set<String> servedInputs(PlannedScript script) {
        return Renames.topics(script.sources());
    }

    /** See {@link Renames#overRenamedSources}. */
    Optional<Renames.Match> overRenamedSources(Version old, String pipeline, PlannedScript script) {
        return servedInputs(old.script()).containsAll(servedInputs(script)) || !hasState(old)
                ? Optional.empty()
                : Optional.ofNullable(renames.overRenamedSources(pipeline, script, contextOf(old), old));
    }

    /** Keeps a match for the later steps of one decision. Its absence is not kept, since a source may be in the middle of its rename. */
    private Supplier<Optional<Renames.Match>> matchOnce(Version old, String pipeline, PlannedScript script) {
        AtomicReference<Optional<Renames.Match>> found = new AtomicReference<>(Optional.empty());
        return () -> found.updateAndGet(known -> known.or(() -> overRenamedSources(old, pipeline, script)));
    }

    /** The stored version that was the last to write a served table; null if none has. */
    @Nullable
    Version lastWriter(PlannedTable table) {
        String topic = ProjectGraph.topic(table);
        return stored.all().stream()
                .filter(version -> destinations(version.script()).stream()
                        .anyMatch(destination ->
                                sink(version.script(), destination.table()).isServed()
                                        && topic.equals(destination.place().get("topic"))
                                        && !moved(version).contains(MovedTables.identity(destination))))
                .min(Comparator.comparing(version -> !version.isCurrent()))
                .orElse(null);
    }

    /** By pipeline, the current versions of those that the files define, whether or not they run. */
    public static Map<String, PlannedScript> currentVersions(StoredVersions stored, ProjectPlans plans) {
        return stored.all().stream()
                .filter(version -> version.isCurrent()
                        && plans.catalog()
                                .pipeline(version.pipeline())
                                .filter(pipeline -> !isEmpty(pipeline))
                                .isPresent())
                .collect(Collectors.toMap(Version::pipeline, Version::script));
    }
}
