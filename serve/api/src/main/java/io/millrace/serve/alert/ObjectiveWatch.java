package io.millrace.serve.alert;

import io.millrace.serve.log.Spans;
import io.millrace.serve.objective.ErrorBudget;
import io.millrace.serve.objective.Objective;
import io.millrace.serve.objective.ObjectiveMeter;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Keeps the budgets of a pipeline's objectives, and has an alert for each that burns too fast. */
final class ObjectiveWatch {
    private static final long LOOK_MILLIS = 1000;
    private static final long STORE_MILLIS = 10_000;

    private final String pipeline;
    private final AlertBook book;
    private final AlertLog.Shelf<ErrorBudget.Spent> budgets;
    private final Consumer<AlertLog.Entry> store;

    private Map<String, ObjectiveMeter> meters = Map.of();
    private List<ObjectiveStatus> statuses = List.of();
    private long lookedMillis;
    private long storedMillis;

    ObjectiveWatch(
            String pipeline,
            AlertBook book,
            AlertLog.Shelf<ErrorBudget.Spent> budgets,
            Consumer<AlertLog.Entry> store) {
        this.pipeline = pipeline;
        this.book = book;
        this.budgets = budgets;
        this.store = store;
    }

    /** An objective with the same limit keeps what it has spent, also under another target. */
    void follow(List<Objective> objectives, long nowMillis) {
        Map<String, ObjectiveMeter> now = new LinkedHashMap<>();
        for (Objective objective : objectives) {
            String id = pipeline + "/" + objective.name();
            ObjectiveMeter before = meters.get(id);
            now.put(
                    id,
                    before != null && before.objective().equals(objective)
                            ? before
                            : new ObjectiveMeter(objective, before == null ? stored(id) : before.spent(), nowMillis));
            book.follow(Policy.atOnce(objective.to()));
        }
        meters = now;
        if (objectives.isEmpty()) {
            statuses = List.of();
            book.present(Map.of(), true, nowMillis);
        }
    }

    private ErrorBudget.Spent stored(String id) {
        return budgets.all().getOrDefault(id, ErrorBudget.Spent.NOTHING);
    }

    void look(PipelineStatus status, long nowMillis) {
        if (Math.abs(nowMillis - lookedMillis) < LOOK_MILLIS) {
            return;
        }
        lookedMillis = nowMillis;
        statuses = meters.values().stream()
                .map(meter -> meter.look(status, nowMillis))
                .toList();
        Map<String, Problem> problems = statuses.stream()
                .filter(ObjectiveStatus::burning)
                .map(this::problem)
                .collect(Collectors.toMap(Problem::fingerprint, problem -> problem));
        // The budget goes before its alert: else the next process would end the alert, and raise it again.
        if (nowMillis - storedMillis >= STORE_MILLIS
                || !problems.values().stream().allMatch(book::isOpen)) {
            storedMillis = nowMillis;
            storeBudgets();
        }
        book.present(problems, true, nowMillis);
    }

    void storeBudgets() {
        meters.forEach((id, meter) -> {
            if (!meter.spent().equals(stored(id))) {
                store.accept(budgets.entry(id, meter.spent()));
            }
        });
    }

    List<ObjectiveStatus> statuses() {
        return statuses;
    }

    private Problem problem(ObjectiveStatus status) {
        String text = String.format(
                Locale.ROOT,
                "In the last hour, it used its error budget at %.0f times the sustainable rate. %.0f %% of the budget for %s is left.",
                status.burnRate(),
                Math.max(0, status.budgetLeft()) * 100,
                Spans.text(status.periodMillis()));
        return Problem.without(
                "critical",
                pipeline + " misses its objective: " + status.objective(),
                text,
                Map.of("pipeline", pipeline, "objective", status.objective()));
    }
}
