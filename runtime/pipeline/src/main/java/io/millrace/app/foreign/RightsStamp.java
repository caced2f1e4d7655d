package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of an {@link ImportStamp} that tells whether the database has changed who may read what of a view. A stored format.
 *
 * @param rules the digest of {@link ReadDemands#rules}
 * @param standings by role, {@code +} or {@code -} for whether it may read, and the digest of the names of its policies. A role that is not
 *     listed has that of {@link RowPolicy#PUBLIC}
 */
record RightsStamp(String rules, Map<String, String> standings) {
    private static final String READS = "+";
    private static final String REFUSED = "-";

    static RightsStamp of(String rules, Map<String, String> all) {
        Map<String, String> listed = new TreeMap<>(all);
        listed.entrySet()
                .removeIf(each -> !each.getKey().equals(RowPolicy.PUBLIC)
                        && each.getValue().equals(all.get(RowPolicy.PUBLIC)));
        return new RightsStamp(ImportStamp.digest(rules), listed);
    }

    static String standing(boolean reads, List<String> policies) {
        return (reads ? READS : REFUSED) + (policies.isEmpty() ? "" : ImportStamp.digest(String.join("\n", policies)));
    }

    /** Reads {@link #text}. */
    static RightsStamp parse(String text) {
        List<String> parts = List.of(text.split(" ", -1));
        Map<String, String> standings = new TreeMap<>();
        for (String part : parts.subList(1, parts.size())) {
            int split = part.indexOf('=');
            standings.put(ImportStamp.decoded(part.substring(0, Math.max(0, split))), part.substring(split + 1));
        }
        return new RightsStamp(parts.get(0), standings);
    }

    String text() {
        return rules
                + standings.entrySet().stream()
                        .map(each -> " " + ImportStamp.encoded(each.getKey()) + "=" + each.getValue())
                        .collect(Collectors.joining());
    }

    private String standingOf(String role) {
        return standings.getOrDefault(role, standings.getOrDefault(RowPolicy.PUBLIC, REFUSED));
    }

    /** The roles that have lost the view since, or have other policies now. A role that has only gained it is not among them. */
    Set<String> restrictedIn(RightsStamp now, Set<String> existing) {
        return Stream.concat(standings.keySet().stream(), existing.stream())
                .filter(role -> !standingOf(role).equals(now.standingOf(role))
                        && !standingOf(role).equals(now.standingOf(role).replace(READS, REFUSED)))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
