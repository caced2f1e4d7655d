package io.millrace.serve.alert;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A problem from its beginning to its end; if it comes back, that is another alert.
 *
 * @param seenMillis when its last row came or changed
 * @param told when each receiver was last told of it
 * @param owed receivers that have yet to hear of its end
 * @param refused why a receiver has not taken the last message about it
 */
public record Alert(
        String id,
        Source source,
        Problem problem,
        long startedMillis,
        long seenMillis,
        @Nullable Long resolvedMillis,
        Map<String, Long> told,
        Set<String> owed,
        Map<String, String> refused) {
    /**
     * Where alerts come from.
     *
     * @param name a table, or {@value #OBJECTIVES}
     * @param topic the table's: who may not read it does not see its alerts; null for objectives
     */
    public record Source(
            String pipeline, String name, @Nullable String topic) {
        static final String OBJECTIVES = "millrace.objective";

        static Source ofObjectives(String pipeline) {
            return new Source(pipeline, OBJECTIVES, null);
        }
    }

    static Alert begin(Source source, Problem problem, long nowMillis) {
        String id = Problem.hash(List.of(source, problem.fingerprint(), nowMillis));
        return new Alert(id, source, problem, nowMillis, nowMillis, null, Map.of(), Set.of(), Map.of());
    }

    Alert of(Source newSource) {
        return new Alert(id, newSource, problem, startedMillis, seenMillis, resolvedMillis, told, owed, refused);
    }

    Alert seen(Problem now, long nowMillis) {
        return new Alert(id, source, now, startedMillis, nowMillis, null, told, owed, refused);
    }

    Alert resolved(long nowMillis, Set<String> toTell) {
        return new Alert(
                id,
                source,
                problem,
                startedMillis,
                seenMillis,
                Math.max(startedMillis, nowMillis),
                told,
                toTell,
                refused);
    }

    /** @param isEndOwed whether it has ended, and the message did not say so yet */
    Alert toldTo(String receiver, long atMillis, boolean isEndOwed, @Nullable String refusal) {
        Map<String, Long> nowTold = new TreeMap<>(told);
        nowTold.put(receiver, atMillis);
        Set<String> nowOwed = new TreeSet<>(owed);
        if (isEndOwed) {
            nowOwed.add(receiver);
        } else {
            nowOwed.remove(receiver);
        }
        Map<String, String> nowRefused = new TreeMap<>(refused);
        nowRefused.compute(receiver, (name, before) -> refusal);
        return new Alert(id, source, problem, startedMillis, seenMillis, resolvedMillis, nowTold, nowOwed, nowRefused);
    }
}
