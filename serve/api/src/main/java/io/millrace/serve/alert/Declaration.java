package io.millrace.serve.alert;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.objective.Objective;
import java.util.List;
import java.util.function.Predicate;

/**
 * All that a pipeline wants alerts for.
 *
 * @param writtenByOthers whether the table with a name belongs to another pipeline of the project. The alerts of one that has
 *     moved there stay open
 */
public record Declaration(
        String pipeline, List<AlertRule> rules, List<Objective> objectives, Predicate<String> writtenByOthers) {
    public Declaration(String pipeline, List<AlertRule> rules, List<Objective> objectives) {
        this(pipeline, rules, objectives, table -> false);
    }

    public Declaration withOthers(Predicate<String> tables) {
        return new Declaration(pipeline, rules, objectives, tables);
    }

    /** Of a pipeline that is gone: its alerts end. */
    public static Declaration nothing(String pipeline) {
        return new Declaration(pipeline, List.of(), List.of());
    }

    /** @throws MillraceException if it names a receiver that is not among these */
    public void checkReceivers(List<Receiver> receivers) {
        List<String> names = receivers.stream().map(Receiver::name).toList();
        rules.forEach(rule -> check(
                rule.policy().to(),
                names,
                "Option 'alert.to' of table " + rule.table().name()));
        objectives.forEach(objective -> check(objective.to(), names, "The objective of " + pipeline));
    }

    private static void check(List<String> wanted, List<String> names, String place) {
        for (String name : wanted) {
            if (!names.contains(name) && !wanted.equals(List.of(Policy.NOBODY))) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        place + ": there is no receiver '" + name + "'",
                        (NearestName.hint(name, names, "")
                                        + " Receivers are named under 'notify' in millrace.yaml, or with --notify.")
                                .strip(),
                        null);
            }
        }
    }
}
