package io.millrace.app.deploy;

import io.millrace.engine.job.JobPipeline;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The part of an edit that is applied on the cluster, by pipeline. {@code millrace up} applies the rest afterwards.
 *
 * @param rebuilt those whose new versions are computed beside the old ones
 * @param continued those whose new versions continue where the old ones stop
 */
record ClusterEdit(Set<String> rebuilt, Set<String> continued) {
    /** What a pipeline needs by itself. */
    enum Way {
        UNCHANGED,
        CONTINUE,
        /** Its tables get the rows that differ. */
        REBUILD,
        /** The same for a table that has to be emptied, and whose readers therefore start again. */
        REPLACE,
        IN_SERVER
    }

    /** The most that happens to any table that a pipeline reads. */
    enum Input {
        KEPT,
        REBUILT,
        REPLACED
    }

    /**
     * A changed pipeline waits for the server if one before it does, or if one that waits still reads its old table.
     *
     * @param running the tables of the job's pipelines
     * @param wanted those of the files' pipelines, each after those whose tables it reads
     * @param ways of the wanted ones
     */
    static ClusterEdit of(
            Map<String, JobPipeline.Tables> running,
            Map<String, JobPipeline.Tables> wanted,
            BiFunction<String, Input, Way> ways) {
        Set<String> waiting = new HashSet<>(running.keySet());
        waiting.removeAll(wanted.keySet());
        boolean mayBeRename = !waiting.isEmpty();
        Map<String, Way> changed = new LinkedHashMap<>();
        for (Map.Entry<String, JobPipeline.Tables> each : wanted.entrySet()) {
            String name = each.getKey();
            Predicate<Way> readsAny = kind -> !Collections.disjoint(
                    each.getValue().read().values(),
                    topics(wanted, having(changed, Set.of(kind)), JobPipeline.Tables::written));
            Input input = readsAny.test(Way.REPLACE)
                    ? Input.REPLACED
                    : readsAny.test(Way.REBUILD) ? Input.REBUILT : Input.KEPT;
            Way way = mayBeRename && !running.containsKey(name) ? Way.IN_SERVER : ways.apply(name, input);
            if (way == Way.IN_SERVER) {
                waiting.add(name);
            } else if (way != Way.UNCHANGED) {
                changed.put(name, way);
            }
        }
        int known;
        do {
            known = waiting.size();
            Set<String> late = topics(running, waiting, JobPipeline.Tables::written);
            Set<String> stillRead = topics(running, waiting, JobPipeline.Tables::read);
            wanted.forEach((name, tables) -> {
                boolean isLate = !Collections.disjoint(tables.read().values(), late);
                if (changed.containsKey(name)
                        && (isLate || !Collections.disjoint(tables.written().values(), stillRead))) {
                    changed.remove(name);
                    waiting.add(name);
                }
                if (isLate || waiting.contains(name)) {
                    late.addAll(tables.written().values());
                }
            });
        } while (waiting.size() > known);
        return new ClusterEdit(
                having(changed, Set.of(Way.REBUILD, Way.REPLACE)), having(changed, Set.of(Way.CONTINUE)));
    }

    private static Set<String> topics(
            Map<String, JobPipeline.Tables> all,
            Set<String> pipelines,
            Function<JobPipeline.Tables, Map<String, String>> side) {
        return all.entrySet().stream()
                .filter(each -> pipelines.contains(each.getKey()))
                .flatMap(each -> side.apply(each.getValue()).values().stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static Set<String> having(Map<String, Way> ways, Set<Way> kinds) {
        return ways.entrySet().stream()
                .filter(each -> kinds.contains(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    boolean isEmpty() {
        return rebuilt.isEmpty() && continued.isEmpty();
    }

    /** The names in an order in which each follows those whose tables it reads, and otherwise as given. A cycle stays as it is. */
    static List<String> inOrder(Map<String, JobPipeline.Tables> pipelines) {
        Map<String, JobPipeline.Tables> left = new LinkedHashMap<>(pipelines);
        Set<String> sorted = new LinkedHashSet<>();
        while (!left.isEmpty()) {
            String next = left.entrySet().stream()
                    .filter(reader -> left.entrySet().stream()
                            .allMatch(writer -> writer.getKey().equals(reader.getKey())
                                    || Collections.disjoint(
                                            reader.getValue().read().values(),
                                            writer.getValue().written().values())))
                    .findFirst()
                    .orElse(left.entrySet().iterator().next())
                    .getKey();
            sorted.add(next);
            left.remove(next);
        }
        return List.copyOf(sorted);
    }
}
