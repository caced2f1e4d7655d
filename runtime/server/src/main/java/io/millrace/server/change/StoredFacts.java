package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.data.MillraceException;
import io.millrace.engine.delivery.Destination;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.change.Predecessors.Predecessor;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.Harms;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.StartFacts;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers the questions about a pipeline from the stored states and the topics, for both {@code up} and {@code plan}. It changes nothing. For one thread. */
public final class StoredFacts implements StartFacts {
    private final VersionChanges changes;
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final String name;
    private final PipelineStates.Versions chosen;
    private final Consent consent;
    private final @Nullable String inputChange;
    private final @Nullable MillraceException doubt;
    private final List<Predecessor> found;
    private @Nullable StoredEditFacts edit;
    private @Nullable Takeover takeover;

    /** @param change from the first predecessor; null if the pipeline does not start from that one's state */
    private record Takeover(
            @Nullable VersionChange change, @Nullable String gap) {}

    StoredFacts(
            VersionChanges changes,
            String name,
            PipelineStates.Versions chosen,
            Consent consent,
            @Nullable String inputChange,
            @Nullable MillraceException doubt) {
        this.changes = changes;
        this.context = changes.context();
        this.predecessors = changes.predecessors();
        this.name = name;
        this.chosen = chosen;
        this.consent = consent;
        this.inputChange = inputChange;
        this.doubt = doubt;
        this.found = inputChange == null && doubt == null && !consent.startsEmpty()
                ? predecessors.of(name, chosen.wanted())
                : List.of();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Consent consent() {
        return consent;
    }

    public PlannedScript wanted() {
        return chosen.wanted();
    }

    /** The current version, or else the wanted one. */
    public PlannedScript last() {
        return Objects.requireNonNullElse(chosen.now(), chosen.wanted());
    }

    /** See {@link Predecessors#of}; none after an input change or a doubt. */
    public List<Predecessor> predecessors() {
        return found;
    }

    @Override
    public @Nullable String inputChange() {
        return inputChange;
    }

    @Override
    public Harms harmsOfRestart() {
        return context.rule().ofRestart(name, last(), changes.maintainedBy(name));
    }

    @Override
    public @Nullable MillraceException doubt() {
        return doubt;
    }

    @Override
    public boolean isEdit() {
        return chosen.now() != null;
    }

    @Override
    public StoredEditFacts edit() {
        if (edit == null) {
            Set<String> inheritedLogs = found.stream()
                    .filter(predecessor -> !predecessor.pipeline().equals(name))
                    .flatMap(predecessor -> predecessor.tables().stream())
                    .filter(destination -> destination.kind() == Destination.Kind.LOG)
                    .map(Destination::table)
                    .collect(Collectors.toCollection(TreeSet::new));
            inheritedLogs.removeAll(restartedSinks());
            edit = changes.compare(name, last(), wanted(), inheritedLogs);
        }
        return edit;
    }

    @Override
    public boolean hasPredecessor() {
        return !found.isEmpty();
    }

    @Override
    public boolean isUnchangedReturn() {
        return predecessors.isUnchangedReturn(name, wanted(), found);
    }

    @Override
    public Optional<String> rolledBackIn() {
        return Optional.of(found.get(0).pipeline())
                .filter(former ->
                        !former.equals(name) && context.project().states().isUndone(former, wanted()));
    }

    @Override
    public Optional<OtherPipeline> writerWithAnotherQuery() {
        return found.stream()
                .map(each -> new OtherPipeline(
                        each.pipeline(), String.join(", ", predecessors.withAnotherQuery(name, wanted(), each))))
                .filter(other -> !other.detail().isEmpty())
                .findFirst();
    }

    /** The sinks for which the user has chosen that they get all rows, whatever their predecessors have delivered. */
    public Set<String> restartedSinks() {
        return consent.choice() != OnChange.REBUILD
                ? Set.of()
                : found.stream()
                        .flatMap(predecessor -> predecessors.withAnotherQuery(name, wanted(), predecessor).stream())
                        .collect(Collectors.toSet());
    }

    @Override
    public Optional<String> original() {
        return predecessors.original(name, wanted());
    }

    @Override
    public Optional<OtherPipeline> droppedHistory() {
        return changes.droppedState().removedFor(name, wanted());
    }

    private Takeover takeover() {
        if (takeover == null) {
            Predecessor first = found.get(0);
            String gap = first.canFork() && consent.choice() != OnChange.KEEP_STATE
                    ? predecessors.gapSince(first.version())
                    : null;
            takeover = new Takeover(
                    first.canFork() && gap == null && restartedSinks().isEmpty() ? changeFrom(first) : null, gap);
        }
        return takeover;
    }

    private VersionChange changeFrom(Predecessor predecessor) {
        Version old = predecessor.version();
        VersionChange change = new VersionChange(
                predecessors.contextOf(old),
                old.pipeline(),
                old.script(),
                wanted(),
                changes.maintainedBy(name),
                Set.of(),
                () -> context.runtime().mapStateIn(predecessor.folder(), old.script(), wanted()));
        return predecessor.overRenamedSources().get().map(change::with).orElse(change);
    }

    /** The predecessors whose state it does not start from. */
    private List<Predecessor> others() {
        return found.subList(takeover().change() == null ? 0 : 1, found.size());
    }

    @Override
    public Succession succession() {
        VersionChange change = takeover().change();
        Harms harms = context.rule()
                .ofSuccession(
                        wanted(), change, change == null ? null : found.get(0).version(), others(), predecessors);
        if (consent.choice() == OnChange.WAIT) {
            harms = harms.and(
                    predecessors.logsAfterExpiry(name, wanted(), changes.maintainedBy(name), found),
                    "%s might get earlier rows a second time");
        }
        return new Succession(found.get(0).describe(name), harms, takeover().gap());
    }

    /** What a start needs for the way that was decided; empty if it needs nothing. */
    public Optional<VersionChanges.Verdict> verdict(StartDecision.Way way) {
        return switch (way) {
            case START, RETURN, RESTART -> Optional.empty();
            case SUCCEED ->
                Optional.of(new VersionChanges.Inherit(found, takeover().change(), movedSinks()));
            default -> edit().verdict(way);
        };
    }

    private Set<String> movedSinks() {
        Set<String> moved = others().stream()
                .flatMap(predecessor -> predecessor.tables().stream())
                .map(Destination::table)
                .collect(Collectors.toCollection(TreeSet::new));
        moved.removeAll(changes.maintainedBy(name));
        moved.removeAll(restartedSinks());
        return moved;
    }
}
