package io.millrace.conformance.database;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Random queries with every kind of window frame, over {@link PostgresTables}. Their results do not depend on the order of peers. */
final class FrameMaker {
    private static final Map<String, String> RANGE_OFFSETS = new TreeMap<>(Map.of(
            "n",
            "0|1|3",
            "price",
            "0.25|2.43|8|'inf'",
            "ratio",
            "0.25|1.5|2|'inf'",
            "day",
            "'1 month'|'36 days'|'2 years'",
            "timestamp",
            "'1 month 8 days'|'2 minutes'|'390.500001 seconds'"));

    private final Random random;

    FrameMaker(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    String query() {
        String unit = any("ROWS|RANGE|GROUPS");
        String key = any(String.join("|", RANGE_OFFSETS.keySet()));
        String offsets = unit.equals("RANGE") ? RANGE_OFFSETS.get(key) : "0|1|2|3";
        int start = random.nextInt(4);
        int end = Math.max(1, start + random.nextInt(5 - start));
        String exclusion = any("NO OTHERS|CURRENT ROW|GROUP|TIES");
        return "SELECT id, count(*) OVER w, sum(big) OVER w, min(name) OVER w, first_value(%1$s) OVER w, last_value(%1$s) OVER w, nth_value(%1$s, 2) OVER w FROM %2$s WINDOW w AS (%3$s ORDER BY %1$s %4$s %5$s BETWEEN %6$s AND %7$s EXCLUDE %8$s)"
                .formatted(
                        key,
                        any("t|u|e"),
                        any("||PARTITION BY flag"),
                        any("|DESC|NULLS FIRST") + (unit.equals("ROWS") ? ", id" : ""),
                        unit,
                        bound(start, offsets),
                        bound(end, offsets),
                        exclusion);
    }

    private String bound(int kind, String offsets) {
        return List.of(
                        "UNBOUNDED PRECEDING",
                        any(offsets) + " PRECEDING",
                        "CURRENT ROW",
                        any(offsets) + " FOLLOWING",
                        "UNBOUNDED FOLLOWING")
                .get(kind);
    }

    private String any(String choices) {
        String[] all = choices.split("\\|", -1);
        return all[random.nextInt(all.length)];
    }
}
