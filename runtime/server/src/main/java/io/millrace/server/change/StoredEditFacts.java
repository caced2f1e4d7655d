package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Repeatability;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.change.VersionChanges.Continue;
import io.millrace.server.change.VersionChanges.Verdict;
import io.millrace.server.decision.EditFacts;
import io.millrace.server.decision.StartDecision.Way;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers the questions about an edit from the stored states and the topics. It changes nothing. For one thread. */
public final class StoredEditFacts implements EditFacts {
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final Renames renames;
    private final VersionChange change;
    private final String name;
    private final Map<Way, Optional<Verdict>> verdicts = new EnumMap<>(Way.class);

    StoredEditFacts(VersionChange.Context context, Predecessors predecessors, Renames renames, VersionChange change) {
        this.context = context;
        this.predecessors = predecessors;
        this.renames = renames;
        this.change = change;
        this.name = change.pipeline();
    }

    public VersionChange change() {
        return change;
    }

    /** What a start needs for a way; empty if that is not possible. */
    Optional<Verdict> verdict(Way way) {
        return verdicts.computeIfAbsent(way, first -> Optional.ofNullable(find(way)));
    }

    private @Nullable Verdict find(Way way) {
        return switch (way) {
            case KEEP_STATE -> continuing(change.mapping());
            case KEEP_STATE_FOR_NEW_CODE ->
                continuing(context.runtime()
                        .map(change.old().withCode(change.wanted().code()), change.wanted()));
            case FOLLOW_RENAME -> renames.continuation(name, change, false, false);
            case RENAME_COLUMNS -> renames.continuation(name, change, true, false);
            case FOLLOW_COPY ->
                Optional.ofNullable(renames.continuation(name, change, false, true))
                        .filter(continued -> !continued.sources().isEmpty())
                        .orElse(null);
            case RESUME -> change.canResumeOwnState() ? new VersionChanges.Resume(change) : null;
            case REBUILD -> new VersionChanges.Rebuild(change);
            case REBUILD_OVER_RENAMES -> overRenamedLayers();
            case START, RETURN, SUCCEED, RESTART -> null;
        };
    }

    private static @Nullable Continue continuing(@Nullable StateMapping mapping) {
        return mapping == null ? null : new Continue(mapping);
    }

    private @Nullable Verdict overRenamedLayers() {
        return predecessors
                .current(name)
                .flatMap(old -> predecessors.overRenamedSources(old, name, change.wanted()))
                .map(change::with)
                .filter(renamed -> renamed.hasRenamedSources()
                        && context.rule().ofEdit(renamed, predecessors).harms().isEmpty())
                .map(VersionChanges.Rebuild::new)
                .orElse(null);
    }

    @Override
    public boolean allows(Way way) {
        return verdict(way).isPresent();
    }

    @Override
    public Optional<TopicChange> renamedTopic() {
        return RenamedTopics.of(change.old(), change.wanted(), predecessors.catalog());
    }

    @Override
    public boolean hasState() {
        return change.mapping() != null;
    }

    @Override
    public boolean isExact() {
        return change.isExact();
    }

    @Override
    public KeptState keptState(boolean trustsNewCode) {
        return verdict(trustsNewCode ? Way.KEEP_STATE_FOR_NEW_CODE : Way.KEEP_STATE)
                                .orElse(null)
                        instanceof Continue kept
                ? new KeptState(
                        change.keepStateObstacle(kept.mapping()),
                        kept.mapping().dropsState(),
                        kept.mapping().startingEmpty())
                : new KeptState(change.keepStateObstacle(null), true, List.of());
    }

    @Override
    public Cost cost() {
        return context.rule().ofEdit(change, predecessors);
    }

    @Override
    public boolean replacesOutdatedPlan() {
        return change.old().sql().equals(change.wanted().sql())
                && change.old().revision().isOlder()
                && changedFunctions().isEmpty();
    }

    @Override
    public List<String> withExternalCalls() {
        return change.old().sinks().stream()
                .map(PlannedTable::name)
                .filter(table ->
                        Repeatability.of(change.old(), table, context.runtime().userClasses())
                                        .externalCall()
                                != null)
                .toList();
    }

    @Override
    public List<String> changedFunctions() {
        return change.old().changedFunctions(change.wanted());
    }

    @Override
    public boolean canRebuildBeside() {
        return change.canRunBeside();
    }

    @Override
    public boolean canOldRun() {
        return context.runtime().functionJars().mismatch(name, change.old()) == null;
    }

    @Override
    public boolean hasBegun() {
        PipelineStates states = context.project().states();
        return states.has(name, change.wanted()) || states.isNext(name, change.wanted());
    }
}
