package io.millrace.server.catalog;

import io.millrace.data.MillraceException;
import io.millrace.server.catalog.SimulatedViews.State;
import io.millrace.server.catalog.SimulatedViews.Version;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.EditFacts;
import io.millrace.server.decision.Harms;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.StartFacts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The facts about a simulated view. Queries 0 and 1 have the same key, and any query from 1 on can catch up beside another. */
record SimulatedFacts(
        SimulatedViews views,
        String name,
        Version wanted,
        Consent consent,
        @Nullable String inputChange) implements StartFacts, EditFacts {
    private Optional<State> ofTable() {
        return Optional.ofNullable(views.states.get(wanted.table()));
    }

    private Optional<Version> onSameTable() {
        return views.stateOf(name).map(State::version).filter(now -> now.table().equals(wanted.table()));
    }

    boolean hasSameQuery() {
        return ofTable()
                .filter(state -> state.version().query() == wanted.query())
                .isPresent();
    }

    @Override
    public Harms harmsOfRestart() {
        return Harms.of(
                ofTable()
                        .filter(state -> state.from() < views.earliest)
                        .map(state -> "events have expired")
                        .orElse(null),
                Set.of());
    }

    @Override
    public @Nullable MillraceException doubt() {
        return null;
    }

    @Override
    public boolean isEdit() {
        return views.stateOf(name)
                .filter(state -> !state.version().equals(wanted))
                .isPresent();
    }

    @Override
    public Optional<TopicChange> renamedTopic() {
        return Optional.empty();
    }

    @Override
    public EditFacts edit() {
        return this;
    }

    @Override
    public boolean hasPredecessor() {
        return !consent.startsEmpty()
                && views.stateOf(name).isEmpty()
                && ofTable().isPresent();
    }

    @Override
    public boolean isUnchangedReturn() {
        return ofTable()
                .filter(state ->
                        state.pipeline().equals(name) && state.version().equals(wanted))
                .isPresent();
    }

    @Override
    public Succession succession() {
        return new Succession("another", hasSameQuery() ? Harms.NONE : harmsOfRestart(), null);
    }

    @Override
    public Optional<String> rolledBackIn() {
        return Optional.empty();
    }

    @Override
    public Optional<OtherPipeline> writerWithAnotherQuery() {
        return Optional.empty();
    }

    @Override
    public Optional<String> original() {
        return Optional.empty();
    }

    @Override
    public Optional<OtherPipeline> droppedHistory() {
        return Optional.empty();
    }

    @Override
    public boolean allows(StartDecision.Way way) {
        return false;
    }

    @Override
    public boolean hasState() {
        return true;
    }

    @Override
    public boolean isExact() {
        return onSameTable().isPresent() && hasSameQuery();
    }

    @Override
    public KeptState keptState(boolean trustsNewCode) {
        boolean hasSameKey = onSameTable()
                .filter(now -> now.query() / 2 == wanted.query() / 2)
                .isPresent();
        return new KeptState(hasSameKey ? null : "it has another key", false, List.of());
    }

    @Override
    public Cost cost() {
        return new Cost(harmsOfRestart(), false);
    }

    @Override
    public boolean replacesOutdatedPlan() {
        return false;
    }

    @Override
    public List<String> withExternalCalls() {
        return List.of();
    }

    @Override
    public List<String> changedFunctions() {
        return List.of();
    }

    @Override
    public boolean canRebuildBeside() {
        return wanted.query() > 0;
    }

    @Override
    public boolean canOldRun() {
        return true;
    }

    @Override
    public boolean hasBegun() {
        return false;
    }
}
