package io.millrace.server.decision;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How the last version of a pipeline relates to the wanted one. */
public interface EditFacts {
    /**
     * What a rebuild costs.
     *
     * @param onlyDropsState whether its only harm is that state which the new version does not use cannot be computed again
     */
    record Cost(Harms harms, boolean onlyDropsState) {}

    /**
     * What applying the new SQL to the old state does.
     *
     * @param obstacle why that is not possible; null if it is
     * @param startingEmpty the operators that get no state
     */
    record KeptState(@Nullable String obstacle, boolean dropsState, List<String> startingEmpty) {
        /** Whether the new version takes all of the state, and needs no other. */
        public boolean fits() {
            return obstacle == null && !dropsState && startingEmpty.isEmpty();
        }
    }

    record TopicChange(String from, String to) {}

    /** The topic that a table would leave only because it has a new name. */
    Optional<TopicChange> renamedTopic();

    /** Whether {@code RESUME}, or one of the ways for renames, is possible without harm. */
    boolean allows(StartDecision.Way way);

    /** Whether both versions run on the native engine, and the old one has state. */
    boolean hasState();

    /** Whether the old state gives every table of the new version as it is. */
    boolean isExact();

    /** @param trustsNewCode whether changed functions count as unchanged */
    KeptState keptState(boolean trustsNewCode);

    Cost cost();

    /** Whether the SQL and its functions are the same, and an older planner has made the old version. */
    boolean replacesOutdatedPlan();

    /** The tables that hold answers from outside, which may be different when they are asked for again. */
    List<String> withExternalCalls();

    List<String> changedFunctions();

    boolean canRebuildBeside();

    boolean canOldRun();

    /** Whether the wanted version has been started before, as the current or the next one. */
    boolean hasBegun();
}
