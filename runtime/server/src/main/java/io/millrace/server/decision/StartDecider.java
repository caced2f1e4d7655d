package io.millrace.server.decision;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.server.decision.StartDecision.Go;
import io.millrace.server.decision.StartDecision.Meanwhile;
import io.millrace.server.decision.StartDecision.Wait;
import io.millrace.server.decision.StartDecision.Way;
import java.util.List;
import java.util.Optional;

/** The one place that makes a {@link StartDecision}, as a function of the facts. */
public final class StartDecider {
    private final StartFacts facts;
    private final String name;
    private final Consent consent;

    private StartDecider(StartFacts facts) {
        this.facts = facts;
        this.name = facts.name();
        this.consent = facts.consent();
    }

    /** @throws MillraceException if the pipeline cannot start, whatever the user decides by a command */
    public static StartDecision decide(StartFacts facts) {
        StartDecider decider = new StartDecider(facts);
        String inputChange = facts.inputChange();
        MillraceException doubt = facts.doubt();
        if (inputChange != null) {
            return decider.afterInputChange(inputChange);
        } else if (doubt != null) {
            return new Wait(doubt, Harms.NONE, Meanwhile.RUNS_IF_IT_CAN);
        } else if (facts.isEdit()) {
            return decider.ofEdit();
        }
        return facts.hasPredecessor() ? decider.ofSuccessor() : decider.withoutPredecessor();
    }

    private StartDecision afterInputChange(String cause) {
        if (facts.edit().allows(Way.FOLLOW_COPY)) {
            return new EditDecider(name, facts.edit(), consent).onceApplied(new Go(Way.FOLLOW_COPY, false));
        }
        Harms harms = consent.mayRestart() ? Harms.NONE : facts.harmsOfRestart();
        return harms.isEmpty()
                ? new Go(Way.RESTART, false)
                : new Wait(
                        name + " waits for a decision, because " + cause + ". If it restarted from scratch, "
                                + harms.describe(),
                        "millrace apply " + name + " --rebuild   computes its tables from the input that is left",
                        harms);
    }

    private StartDecision withoutPredecessor() {
        if (consent.acceptsEmptyStart()) {
            return new Go(Way.START, false);
        }
        facts.original().ifPresent(this::refuseCopy);
        StartFacts.OtherPipeline removed =
                consent.startsEmpty() ? null : facts.droppedHistory().orElse(null);
        return removed == null
                ? new Go(Way.START, false)
                : new Wait(
                        name + " waits for a decision. The same edit has removed " + removed.name()
                                + ", whose state includes events that " + name + " would lack, because "
                                + removed.detail(),
                        "To keep that state, undo the edit, and change the name and the query one after the other. Or choose:\nmillrace apply "
                                + name + " --rebuild   computes it from the input that is left",
                        new Harms(removed.detail(), List.of()));
    }

    /** The start is retried, since the other's file may be about to go. */
    private void refuseCopy(String original) {
        throw new MillraceException(
                ErrorCode.IN_USE,
                name + " would send earlier rows a second time, because " + original
                        + " writes the same query to the same sink",
                "Remove the statement from " + original + ", and " + name
                        + " continues where that has stopped. To send all rows twice, put SET '" + OnChange.OPTION.key()
                        + "' = 'rebuild' into the new file.",
                null);
    }

    private StartDecision ofSuccessor() {
        if (facts.isUnchangedReturn()) {
            return new Go(Way.RETURN, false);
        }
        Optional<Wait> unclear = undecidedSinks().or(this::rolledBack);
        if (unclear.isPresent()) {
            return unclear.get();
        } else if (consent.choice() == OnChange.REBUILD) {
            return new Go(Way.SUCCEED, false);
        }
        StartFacts.Succession cost = facts.succession();
        String apply = "millrace apply " + name;
        return cost.harms().isEmpty()
                ? new Go(Way.SUCCEED, false)
                : new Wait(
                        name + " waits for a decision. If it replaced " + cost.predecessor() + ", "
                                + cost.harms().describe(),
                        "Undo the change, or choose:\n"
                                + (cost.gap() == null
                                        ? ""
                                        : apply + " --keep-state   keeps the state, although " + cost.gap() + "\n")
                                + apply + " --rebuild   computes what has changed from the input that is left",
                        cost.harms());
    }

    private Optional<Wait> rolledBack() {
        return consent.choice() != OnChange.WAIT
                ? Optional.empty()
                : facts.rolledBackIn()
                        .map(former -> new Wait(
                                name + " waits for a decision, because its SQL was rolled back when it belonged to "
                                        + former,
                                "Save the SQL that is to run, or choose:\nmillrace apply " + name
                                        + " --rebuild   runs the SQL in the file",
                                Harms.NONE));
    }

    /** Whether sinks outside Millrace are continued or started again cannot be told when their query has changed along with the pipeline's name. */
    private Optional<Wait> undecidedSinks() {
        return consent.choice() != OnChange.WAIT
                ? Optional.empty()
                : facts.writerWithAnotherQuery()
                        .map(former -> new Wait(
                                name + " waits for a decision, because " + former.name() + " has written "
                                        + former.detail()
                                        + " with another query, so earlier rows might be sent a second time",
                                """
                        Undo the change, or choose:
                        millrace apply %1$s --keep-state   treats it as an edit of %2$s, and continues where that has stopped
                        millrace apply %1$s --rebuild      treats it as another pipeline, which sends all its rows""".formatted(name, former.name()),
                                Harms.NONE));
    }

    private StartDecision ofEdit() {
        return undecidedSinks()
                .<StartDecision>map(wait -> wait.with(Meanwhile.RUNS_IF_IT_CAN))
                .orElseGet(() -> new EditDecider(name, facts.edit(), consent).decide());
    }
}
