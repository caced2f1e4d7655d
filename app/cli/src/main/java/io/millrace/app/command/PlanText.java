package io.millrace.app.command;

import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.serve.pipeline.ChangePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link ChangePlan} for people. */
final class PlanText {
    private PlanText() {}

    static String of(ChangePlan plan) {
        if (plan.pipelines().isEmpty() && plan.access().isEmpty()) {
            return "No changes.\n";
        }
        Stream<String> access = plan.access().isEmpty()
                ? Stream.empty()
                : Stream.of(plan.access().stream().map(PlanText::of).collect(Collectors.joining("", "Access:\n", "")));
        return Stream.concat(plan.pipelines().stream().map(PlanText::of), access)
                .collect(Collectors.joining("\n"));
    }

    private static String of(ChangePlan.Access change) {
        return "  " + change.relation() + ": " + PrivilegeStatement.roleList(change.roles())
                + (change.gains() ? " gain" : " lose") + (change.roles().size() == 1 ? "s " : " ")
                + (change.policy() == null
                        ? String.join(", ", change.privileges())
                        : "rows by the policy " + change.policy())
                + "\n";
    }

    private static String of(ChangePlan.Pipeline pipeline) {
        List<String> lines = new ArrayList<>();
        int width = pipeline.parts().stream()
                .mapToInt(part -> label(part).length())
                .max()
                .orElse(0);
        for (ChangePlan.Part part : pipeline.parts()) {
            lines.add(label(part) + " ".repeat(width - label(part).length() + 2) + effect(part, pipeline.action()));
        }
        for (ChangePlan.Dependent dependent : pipeline.dependents()) {
            lines.add("affects " + dependent.name() + (dependent.rebuilt() ? ", which is rebuilt" : ""));
        }
        pipeline.differences().forEach(difference -> addDifference(difference, lines));
        Stream.of(pipeline.message(), pipeline.hint())
                .filter(Objects::nonNull)
                .flatMap(String::lines)
                .forEach(lines::add);
        return pipeline.name() + ": " + title(pipeline.action()) + "\n"
                + lines.stream().map(line -> "  " + line + "\n").collect(Collectors.joining());
    }

    private static String title(ChangePlan.Action action) {
        return switch (action) {
            case CREATE -> "new";
            case REMOVE -> "removed";
            case CONTINUE -> "continues with its state";
            case REBUILD -> "changes; no decision is needed";
            case DECIDE -> "needs a decision";
            case DEPLOY -> "waits for 'millrace deploy'";
            case ERROR -> "error";
        };
    }

    private static String label(ChangePlan.Part part) {
        boolean namesTables = part.kind().equals("operator");
        return part.kind() + " " + part.name() + (namesTables ? " for " + String.join(", ", part.tables()) : "");
    }

    private static String effect(ChangePlan.Part part, ChangePlan.Action action) {
        String effect = switch (part.effect()) {
            case KEPT -> "kept";
            case FILLED_FROM_STATE -> "filled from state";
            case READ_AGAIN -> action == ChangePlan.Action.CREATE ? "read" : "read again";
            case CONTINUES -> "continues from the switch";
            case NEEDS_DECISION -> "needs a decision";
            case DROPPED -> "dropped";
        };
        return part.events() == null
                ? effect
                : String.format(Locale.ROOT, "%s (up to %,d events)", effect, part.events());
    }

    private static void addDifference(ChangePlan.Difference difference, List<String> lines) {
        lines.add(String.format(
                Locale.ROOT,
                "rows of %s: %,d added, %,d removed, %,d changed",
                difference.table(),
                difference.added(),
                difference.removed(),
                difference.changed()));
        for (ChangePlan.Sample sample : difference.samples()) {
            if (sample.before() != null) {
                lines.add("  - " + row(sample.before()));
            }
            if (sample.after() != null) {
                lines.add("  + " + row(sample.after()));
            }
        }
    }

    /** Values are the users' text, which must not steer a terminal. */
    private static String row(Map<String, @Nullable String> values) {
        return values.entrySet().stream()
                .map(column -> column.getKey() + "=" + Objects.requireNonNullElse(column.getValue(), "NULL"))
                .collect(Collectors.joining(", "))
                .replaceAll("\\p{Cc}", "?");
    }
}
