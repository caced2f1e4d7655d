package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.LogContinuity;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What it takes to get a pipeline from the version that has run to another one, and what that would cost. It changes nothing. */
public final class VersionChange implements RefillPlan.Tables {
    private final Context context;
    private final String pipeline;
    private final PlannedScript old;
    private final PlannedScript wanted;
    private final Set<String> maintained;
    private final Set<String> inheritedLogs;
    private final boolean hasState;

    private final @Nullable StateMapping mapping;
    private final Map<String, Destination.Kind> kinds = new TreeMap<>();

    /** The logs that get only what follows the switch. */
    private final Set<String> continued = new TreeSet<>();

    /** The logs of the old version that cannot be continued; maintained tables are replaced instead. */
    private final Set<String> repeated = new TreeSet<>();

    /** The logs that the old version does not write. They continue after an earlier one, so the events since are read again. */
    private final Set<String> returning;

    private final @Nullable RefillPlan refill;

    /** The served tables with a new name, which start with a copy of their rows. */
    private final List<RenamedTable> copied = new ArrayList<>();

    /** The sources with a new name, in whose copies it continues. */
    private final List<RenamedTable> renamedSources;

    /**
     * What changes are judged by.
     *
     * @param isWritten whether a pipeline of the project fills a table, by name
     */
    public record Context(
            PipelineRuntime runtime,
            Project project,
            StateTransitions transitions,
            SourceHistory history,
            AppendOnlyTables appendOnly,
            Predicate<String> isWritten) {
        public static Context of(PipelineRuntime runtime, Project project, ProjectGraph graph, ProjectPlans plans) {
            SourceHistory history = new SourceHistory(project, runtime.traits());
            return new Context(
                    runtime,
                    project,
                    new StateTransitions(project.states(), runtime.traits()),
                    history,
                    new AppendOnlyTables(project, runtime.traits(), history, graph, plans::isMaintained),
                    plans::isWritten);
        }

        public HistoryRule rule() {
            return new HistoryRule(this);
        }
    }

    /**
     * @param maintained the names of the tables that the new version defines by a query
     * @param inheritedLogs those that it takes over from other pipelines
     * @param mappings is asked only if the old version has state
     */
    VersionChange(
            Context context,
            String pipeline,
            PlannedScript old,
            PlannedScript wanted,
            Set<String> maintained,
            Set<String> inheritedLogs,
            Supplier<@Nullable StateMapping> mappings) {
        this(context, pipeline, old, wanted, maintained, inheritedLogs, mappings, List.of());
    }

    private VersionChange(
            Context context,
            String pipeline,
            PlannedScript old,
            PlannedScript wanted,
            Set<String> maintained,
            Set<String> inheritedLogs,
            Supplier<@Nullable StateMapping> mappings,
            List<RenamedTable> renamedSources) {
        this.renamedSources = renamedSources;
        this.context = context;
        this.pipeline = pipeline;
        this.old = old;
        this.wanted = wanted;
        this.maintained = maintained;
        this.inheritedLogs = inheritedLogs;
        this.hasState = context.project().states().hasResumableState(pipeline, old, traits());
        this.mapping = hasState ? mappings.get() : null;
        context.transitions().destinations(wanted).forEach(each -> kinds.put(each.table(), each.kind()));
        continued.addAll(context.transitions().continuedLogs(pipeline, wanted));
        this.returning = new TreeSet<>(context.transitions().returningLogs(pipeline, wanted));
        continued.addAll(inheritedLogs);
        returning.addAll(inheritedLogs);
        continued.removeIf(table -> !isLog(table) && (mapping == null || !mapping.isUnchanged(table)));
        renamedTables().stream()
                .filter(table -> table.canBeCopied(context.history()))
                .forEach(copied::add);
        for (RenamedTable table : copied) {
            if (kinds.get(table.to().name()) == Destination.Kind.LOG) {
                continued.add(table.to().name());
                returning.remove(table.to().name());
            }
        }
        RefillPlan hoped = mapping == null ? null : RefillPlan.exact(mapping, this);
        List<String> broken =
                continued.stream().filter(table -> !canContinue(table, hoped)).toList();
        broken.forEach(continued::remove);
        copied.removeIf(table -> broken.contains(table.to().name()));
        broken.stream().filter(this::isLog).forEach(repeated::add);
        this.refill = mapping == null || broken.isEmpty() ? hoped : RefillPlan.exact(mapping, this);
    }

    /** The same change for a version that reads some tables of the old one under new names. */
    VersionChange with(Renames.Match match) {
        return new VersionChange(
                context, pipeline, old, wanted, maintained, inheritedLogs, match::mapping, match.sources());
    }

    boolean hasRenamedSources() {
        return !renamedSources.isEmpty();
    }

    /** The old version must not run, and the copies must be complete. */
    public List<SourceMove> locateRenamedSources() {
        return renamedSources.stream()
                .<SourceMove>map(table -> ReaderMove.of(context, pipeline, old, table))
                .toList();
    }

    private TableTraits traits() {
        return context.runtime().traits();
    }

    private boolean canContinue(String table, @Nullable RefillPlan hoped) {
        if (hoped == null) {
            return true;
        }
        PlannedTable sink = sink(table);
        // Whoever reads a changelog would get retractions of rows that it never had.
        boolean isOtherChangelog = !traits().namedTopics(sink).isEmpty()
                && !hoped.mapping().isUnchanged(table)
                && hoped.mapping().to().graph().sinksOf(table).stream()
                        .anyMatch(node -> !node.rows().isInsertOnly());
        return !isOtherChangelog && !readsOtherLayer(hoped, table) && LogContinuity.holds(hoped, table);
    }

    /** A table has the events of the topics behind it at other positions, so the old version's position says nothing. */
    private boolean readsOtherLayer(RefillPlan hoped, String table) {
        Set<String> read = hoped.mapping().to().sourcesOf(table);
        List<PlannedTable> sources = wanted.sources().stream()
                .filter(source -> read.contains(source.name()))
                .toList();
        List<PlannedTable> added = sources.stream()
                .filter(source -> !isShared(source))
                .filter(source -> renamedSources.stream()
                        .noneMatch(renamed -> renamed.to().equals(source)))
                .toList();
        Map<String, Long> pathsBefore = hoped.mapping().from().pathsTo(table);
        Map<String, Long> paths = hoped.mapping().to().pathsTo(table);
        List<PlannedTable> replaced = old.sources().stream()
                .filter(before -> pathsBefore.isEmpty() || pathsBefore.containsKey(before.name()))
                .filter(before ->
                        sources.stream().noneMatch(source -> context.history().overlap(source, before))
                                // Such as one branch of a union.
                                || paths.getOrDefault(before.name(), Long.MAX_VALUE)
                                        < pathsBefore.getOrDefault(before.name(), 0L))
                .toList();
        return !added.isEmpty()
                && !replaced.isEmpty()
                && Stream.concat(added.stream(), replaced.stream()).anyMatch(PlannedTable::isServed);
    }

    private PlannedTable sink(String table) {
        return wanted.sinks().stream()
                .filter(sink -> sink.name().equals(table))
                .findFirst()
                .orElseThrow();
    }

    /** Whether a table takes events, rather than holding the result of a query. */
    public boolean isLog(String table) {
        return kinds.get(table) == Destination.Kind.LOG && !(sink(table).isServed() && maintained.contains(table));
    }

    @Override
    public RefillPlan.Need need(String table) {
        Destination.Kind kind = kinds.get(table);
        if (kind == null) {
            boolean isDone = traits().discardsRows(sink(table)) || (mapping != null && mapping.isUnchanged(table));
            return isDone ? RefillPlan.Need.NOTHING : RefillPlan.Need.HISTORY;
        } else if (kind == Destination.Kind.LOG) {
            return continued.contains(table) && !returning.contains(table)
                    ? RefillPlan.Need.NOTHING
                    : RefillPlan.Need.HISTORY;
        }
        return RefillPlan.Need.ROWS;
    }

    @Override
    public boolean hasJournal(String table) {
        return mapping != null
                && context.transitions()
                        .hasJournal(pipeline, oldFolder(), table, mapping.from().layout(table));
    }

    private Path oldFolder() {
        return context.project().states().folderOf(pipeline).orElseThrow();
    }

    /** The one that has run the old version. */
    public String pipeline() {
        return pipeline;
    }

    public PlannedScript old() {
        return old;
    }

    public PlannedScript wanted() {
        return wanted;
    }

    /** Null unless both versions run on the native engine, and the old one has state. */
    public @Nullable StateMapping mapping() {
        return mapping;
    }

    /** Null like the mapping. */
    public @Nullable RefillPlan refill() {
        return refill;
    }

    /** Whether the old state gives every table of the new version as it is. */
    public boolean isExact() {
        return mapping != null && mapping.isExact(this::isLog);
    }

    /** The logs and append-only tables that keep their rows in a rebuild, and get only new ones. */
    public Set<String> continued() {
        return continued;
    }

    /** The served tables that it writes under a new name. */
    public List<RenamedTable> renamedTables() {
        return mapping == null ? List.of() : Renames.inNewTopics(context, old, wanted, mapping);
    }

    public List<RenamedTable> copied() {
        return copied;
    }

    /** Whether a rebuild can run while the old version still does. */
    boolean canRunBeside() {
        RestartPolicy policy = RestartPolicy.of(wanted, traits());
        if (!copied.isEmpty() || hasRenamedSources() || wanted.sinks().stream().anyMatch(this::changesKey)) {
            return false;
        } else if (policy.allowsShadow()) {
            return true;
        }
        return hasState
                && policy.resumes()
                && repeated.isEmpty()
                && wanted.sinks().stream()
                        .allMatch(sink -> kinds.get(sink.name()) == Destination.Kind.LOG
                                ? isLog(sink.name()) || continued.contains(sink.name())
                                : kinds.containsKey(sink.name()) || traits().discardsRows(sink));
    }

    /** Such a served table gets another topic, which the old version must not be writing. */
    private boolean changesKey(PlannedTable table) {
        if (!table.isServed()) {
            return false;
        }
        Set<String> key = Set.copyOf(table.primaryKey());
        boolean isMaintained = maintained.contains(table.name());
        String topic = ProjectGraph.topic(table);
        return old.sinks().stream()
                        .filter(before ->
                                before.isServed() && ProjectGraph.topic(before).equals(topic))
                        .map(before -> Set.copyOf(before.primaryKey()))
                        .anyMatch(before -> isMaintained ? !before.equals(key) : before.isEmpty() != key.isEmpty())
                // An earlier release has left rows with several keys in one topic.
                || (isMaintained
                        && !key.isEmpty()
                        && context.history().describe(table, topic) != null
                        && context.history().hasOtherKey(table));
    }

    /** Whether the new version has state of its own, with which it can catch up beside the old one. */
    boolean canResumeOwnState() {
        if (!context.project().states().hasOwnState(pipeline, wanted) || !canRunBeside()) {
            return false;
        }
        InputProgress own =
                context.transitions().progress(pipeline, context.transitions().folderOf(pipeline, wanted));
        if (!continued.isEmpty()
                && own.last()
                        .isAheadOf(context.transitions()
                                .progress(pipeline, oldFolder())
                                .last())) {
            return false;
        }
        try {
            return context.history().lossSince(wanted, own) == null;
        } catch (BrokerException | MillraceException e) {
            return false;
        }
    }

    /** Why state that the new version does not take could not be computed again; null if it could. */
    @Nullable
    String droppedHistory() {
        Set<String> needed = mapping == null ? Set.of() : mapping.sourcesOfDroppedState();
        return old.sources().stream()
                .filter(source -> needed.contains(source.name())
                        && wanted.sources().stream()
                                .anyMatch(its -> context.history().overlap(its, source)))
                .map(source -> context.history().loss(source, pipeline, old))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Why a rebuild would lack history that the old version has; null if it would not. */
    @Nullable
    String lostHistory() {
        String loss = null;
        if (hasState) {
            Predicate<String> isNeeded = refill == null ? source -> true : refill.historySources(this::isLog)::contains;
            loss = loss(isNeeded);
        }
        return loss != null ? loss : context.appendOnly().loss(pipeline, wanted, replaced());
    }

    private Set<String> replaced() {
        Set<String> tables = new TreeSet<>(maintained);
        tables.removeAll(continued);
        return tables;
    }

    private @Nullable String loss(Predicate<String> sources) {
        return wanted.sources().stream()
                .filter(source -> sources.test(source.name()) && isShared(source))
                .map(source -> context.history().loss(source, wanted, pipeline, old))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether the old version has read some of the same events. */
    private boolean isShared(PlannedTable source) {
        return old.sources().stream().anyMatch(before -> context.history().overlap(source, before));
    }

    /** The logs, of this pipeline or of its readers, to which a rebuild would send earlier rows again. */
    List<String> repeatedLogs() {
        boolean rereads = hasState
                && !repeated.isEmpty()
                && wanted.sources().stream()
                        .anyMatch(source -> context.history().startsAtBeginning(source) && hasEarlierEvents(source));
        return Stream.concat(
                        rereads ? repeated.stream() : Stream.empty(),
                        context.appendOnly().logsBelow(pipeline, wanted, replaced()).stream())
                .toList();
    }

    /** A table that is new in the same change may still be empty, but is about to be computed from earlier events. */
    private boolean hasEarlierEvents(PlannedTable source) {
        return context.history().hasHadEvents(source)
                || (source.isServed() && old.sources().stream().anyMatch(context.history()::hasHadEvents));
    }

    /** The keyed sinks in which a rebuild might leave rows of the old SQL, because they are not known or have another key. */
    List<String> uncorrectedTables() {
        if (!hasState) {
            return List.of();
        }
        List<Destination> before = context.transitions().destinations(old);
        return context.transitions().destinations(wanted).stream()
                .filter(sink -> sink.kind() == Destination.Kind.KEYED
                        && before.stream().anyMatch(its -> its.table().equals(sink.table()) && its.isSamePlace(sink)))
                .map(Destination::table)
                .filter(table -> mapping != null
                        && !mapping.isUnchanged(table)
                        && !(mapping.hasSameKey(table) && hasJournal(table)))
                .toList();
    }

    /** Why the new SQL cannot apply from now on with this state; null if it can. */
    @Nullable
    String keepStateObstacle(@Nullable StateMapping kept) {
        if (kept == null) {
            return "the old version has no state that the new one can take";
        }
        for (PlannedTable table : wanted.sinks()) {
            if (old.sinks().stream()
                    .anyMatch(before -> before.name().equals(table.name())
                            && !before.primaryKey().equals(table.primaryKey()))) {
                return "the rows in " + table.name() + " have another key";
            }
        }
        return kept.obstacle()
                .map(operator -> operator + " would get retractions of rows that it has not seen")
                .orElse(null);
    }
}
