package io.millrace.server.decision;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.FunctionCode;
import io.millrace.server.decision.StartDecision.Go;
import io.millrace.server.decision.StartDecision.Meanwhile;
import io.millrace.server.decision.StartDecision.Wait;
import io.millrace.server.decision.StartDecision.Way;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of {@link StartDecider} for a pipeline that has a current version. The new one continues with the old state if that is exact, is rebuilt if
 * that neither loses history nor repeats it, and otherwise waits for the user's choice.
 */
public record EditDecider(String name, EditFacts edit, Consent consent) {
    public StartDecision decide() {
        StartDecision decision = Stream.of(Way.FOLLOW_RENAME, Way.REBUILD_OVER_RENAMES)
                .filter(edit::allows)
                .findFirst()
                .map(this::go)
                .orElseGet(this::byState);
        // Consumers of a keyed table's topic are better served by a rebuild, which sends them the new names.
        decision = decision instanceof Wait && edit.allows(Way.RENAME_COLUMNS) ? go(Way.RENAME_COLUMNS) : decision;
        decision = onceApplied(edit.renamedTopic()
                .filter(any -> consent.command() == null && !edit.hasBegun())
                .<StartDecision>map(this::waiting)
                .orElse(decision));
        return decision instanceof Wait wait
                ? wait.with(edit.canOldRun() ? Meanwhile.RUNS_IF_IT_CAN : Meanwhile.SERVES_LAST_ROWS)
                : decision;
    }

    private StartDecision go(Way way) {
        return new Go(way, (way == Way.RESUME || (way == Way.REBUILD && edit.canRebuildBeside())) && edit.canOldRun());
    }

    StartDecision onceApplied(StartDecision decision) {
        if (!consent.needsCommand() || decision instanceof Wait || consent.command() != null || edit.hasBegun()) {
            return decision;
        }
        return new Wait(
                new MillraceException(
                        ErrorCode.USAGE,
                        "The new version of " + name + " waits until it is applied",
                        "'millrace plan' shows what it changes, and 'millrace apply " + name + "' starts it.",
                        null),
                Harms.NONE,
                Meanwhile.DOES_NOT_START);
    }

    private StartDecision byState() {
        boolean isExact = edit.isExact();
        if (isExact && !edit.keptState(false).dropsState()) {
            return go(Way.KEEP_STATE);
        } else if (edit.allows(Way.RESUME)) {
            return go(Way.RESUME);
        }
        EditFacts.Cost cost = edit.cost();
        Harms harms = cost.harms();
        boolean onlyDrops = cost.onlyDropsState();
        OnChange choice = consent.choice();
        if (isExact && harms.isEmpty()) {
            return go(Way.KEEP_STATE);
        } else if (edit.replacesOutdatedPlan()) {
            return ofCorrection(harms.and(
                    edit.hasState() ? edit.withExternalCalls() : List.of(),
                    "the earlier rows of %s would get new answers from lookups, models or asynchronous functions"));
        } else if (harms.isEmpty()
                || (!isExact && (choice == OnChange.REBUILD || (onlyDrops && choice == OnChange.KEEP_STATE)))) {
            return go(Way.REBUILD);
        } else if (onlyDrops) {
            return choice == OnChange.WAIT
                    ? waiting("", harms, "keeps the state that the new SQL uses, and drops the rest")
                    : go(Way.KEEP_STATE);
        } else if (edit.hasState() && !edit.changedFunctions().isEmpty()) {
            return ofNewCode(harms);
        }
        EditFacts.KeptState kept = edit.keptState(false);
        return choice == OnChange.WAIT || kept.obstacle() != null
                ? waiting("", harms, describe(kept, "", ""))
                : go(Way.KEEP_STATE);
    }

    /** A choice in the SQL is meant for the user's own edits, so an upgrade loses nothing without a command. */
    private StartDecision ofCorrection(Harms harms) {
        if (harms.isEmpty() || consent.command() == OnChange.REBUILD) {
            return go(Way.REBUILD);
        }
        boolean fits = edit.keptState(false).fits();
        String apply = "millrace apply " + name;
        return fits && consent.command() == OnChange.KEEP_STATE
                ? go(Way.KEEP_STATE)
                : new Wait(
                        "The new plan of " + name + " waits for a decision. If it were rebuilt, " + harms.describe(),
                        "Choose:\n" + apply + " --keep-state   accepts its rows as right, and continues with the "
                                + (fits ? "new" : "stored") + " plan\n"
                                + apply + " --rebuild      computes what has changed from the input that is left",
                        harms);
    }

    /** Only the user can know that new code fits the old state, so keeping that takes a command each time. */
    private StartDecision ofNewCode(Harms harms) {
        EditFacts.KeptState kept = edit.keptState(true);
        return kept.obstacle() == null && consent.command() == OnChange.KEEP_STATE
                ? go(Way.KEEP_STATE_FOR_NEW_CODE)
                : waiting(
                        "T" + FunctionCode.describe(edit.changedFunctions()).substring(1) + " has changed. ",
                        harms,
                        describe(
                                kept,
                                "",
                                "; updates and deletes of earlier rows are right only if the change makes no difference to them"));
    }

    private Wait waiting(EditFacts.TopicChange topic) {
        return new Wait(
                "The new version of " + name
                        + " waits for a decision, because the topic of a renamed table would change from '"
                        + topic.from() + "' to '" + topic.to() + "'",
                "To keep the topic, give the table the option topic = '" + topic.from()
                        + "'. To change it, write topic = '" + topic.to() + "'.",
                Harms.NONE);
    }

    private Wait waiting(String preface, Harms harms, String keepingState) {
        String apply = "millrace apply " + name;
        return new Wait(
                preface + "The new version of " + name + " waits for a decision. If it were rebuilt, "
                        + harms.describe(),
                "Undo the change, or choose:\n"
                        + apply + " --keep-state   " + keepingState + "\n"
                        + apply + " --rebuild      computes what has changed from the input that is left",
                harms);
    }

    private static String describe(EditFacts.KeptState kept, String before, String after) {
        return kept.obstacle() != null
                ? "is not possible: " + kept.obstacle()
                : before + "applies the new SQL to events from now on"
                        + (kept.dropsState() ? "; state that it does not use is dropped" : "")
                        + (kept.startingEmpty().isEmpty()
                                ? ""
                                : "; starting empty: " + String.join(", ", kept.startingEmpty()))
                        + after;
    }
}
