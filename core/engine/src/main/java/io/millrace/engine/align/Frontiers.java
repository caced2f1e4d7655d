package io.millrace.engine.align;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Compares the frontiers of different pipelines; see {@link Point#frontier}. */
public final class Frontiers {
    private Frontiers() {}

    /** Whether some of them may have a source in common. */
    public static boolean overlap(Collection<Map<String, Long>> frontiers) {
        Set<String> keys = new HashSet<>();
        for (Map<String, Long> frontier : frontiers) {
            if (!Point.unknownInputs(frontier).isEmpty()) {
                return frontiers.size() > 1;
            }
            Set<String> own = frontier.keySet().stream().map(Point::plainKeyOf).collect(Collectors.toSet());
            if (!Collections.disjoint(keys, own)) {
                return true;
            }
            keys.addAll(own);
        }
        return false;
    }

    /** Whether they include each common source equally far. */
    public static boolean agree(Collection<Map<String, Long>> frontiers) {
        Map<String, Long> all = new HashMap<>();
        return frontiers.size() < 2
                || (frontiers.stream().map(Point::unknownInputs).distinct().count() == 1
                        && frontiers.stream()
                                .flatMap(frontier -> frontier.entrySet().stream())
                                .allMatch(entry -> entry.getValue()
                                        .equals(all.computeIfAbsent(
                                                Point.plainKeyOf(entry.getKey()), first -> entry.getValue()))));
    }

    /** A frontier that compares in the same way, with digests in place of the names of sources, which can have hosts and paths. */
    public static Map<String, Long> anonymous(Map<String, Long> frontier) {
        Set<String> marks = Point.unknownInputs(frontier);
        Map<String, Long> result = new HashMap<>();
        frontier.forEach((key, position) -> {
            String source = Point.plainKeyOf(key);
            String digest = Long.toHexString(UUID.nameUUIDFromBytes(source.getBytes(StandardCharsets.UTF_8))
                    .getLeastSignificantBits());
            result.put(marks.contains(key) ? key : key.substring(0, key.length() - source.length()) + digest, position);
        });
        return result;
    }
}
