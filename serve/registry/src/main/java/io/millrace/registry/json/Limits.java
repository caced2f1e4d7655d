package io.millrace.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.schema.Incompatibility;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Limits of numbers, texts, lists and objects that are tighter in one schema than in another. */
final class Limits {
    private static final Map<String, String> COUNTS =
            Map.of("Length", "string", "Items", "array", "Properties", "object");

    private final JsonNode now;
    private final JsonNode old;
    private final String place;
    private final List<Incompatibility> found = new ArrayList<>();

    private Limits(JsonNode now, JsonNode old, String place) {
        this.now = now;
        this.old = old;
        this.place = place;
    }

    /** @param types those that were allowed: limits of others do not matter */
    static List<Incompatibility> narrowed(JsonNode now, JsonNode old, Set<String> types, String place) {
        Limits limits = new Limits(now, old, place);
        COUNTS.forEach((what, type) -> {
            if (types.contains(type)) {
                limits.compare("min" + what, limits.now.path("min" + what), limits.old.path("min" + what), 1);
                limits.compare("max" + what, limits.now.path("max" + what), limits.old.path("max" + what), -1);
            }
        });
        if (types.contains("number") || types.contains("integer")) {
            limits.numbers();
        }
        if (types.contains("string")
                && now.has("pattern")
                && !now.path("pattern").equals(old.path("pattern"))) {
            limits.add("pattern", old.has("pattern") ? "_CHANGED" : "_ADDED", old.path("pattern"));
        }
        if (types.contains("array")
                && now.path("uniqueItems").asBoolean()
                && !old.path("uniqueItems").asBoolean()) {
            limits.add("uniqueItems", "_ADDED", old.path("uniqueItems"));
        }
        return limits.found;
    }

    private void numbers() {
        for (int sign : new int[] {1, -1}) {
            String limit = sign > 0 ? "minimum" : "maximum";
            String exclusive = sign > 0 ? "exclusiveMinimum" : "exclusiveMaximum";
            // In draft 4 the exclusive one is a flag of the other.
            BigDecimal before = tighter(number(old, limit), number(old, exclusive), sign);
            compare(limit, now.path(limit), before, sign);
            compare(exclusive, now.path(exclusive), before, sign);
            boolean excludes = isExclusive(now, limit, exclusive, sign);
            BigDecimal bound = tighter(number(now, limit), number(now, exclusive), sign);
            if (excludes
                    && before != null
                    && bound != null
                    && bound.compareTo(before) == 0
                    && !isExclusive(old, limit, exclusive, sign)) {
                add(exclusive, "_ADDED", old.path(limit));
            }
        }
        BigDecimal step = number(now, "multipleOf");
        BigDecimal stepBefore = number(old, "multipleOf");
        if (step != null && (stepBefore == null || stepBefore.remainder(step).signum() != 0)) {
            boolean isWhole = stepBefore == null
                    && Keywords.types(old).contains("integer")
                    && BigDecimal.ONE.remainder(step).signum() == 0;
            if (!isWhole) {
                add("multipleOf", stepBefore == null ? "_ADDED" : "_CHANGED", old.path("multipleOf"));
            }
        }
    }

    private static boolean isExclusive(JsonNode schema, String limit, String exclusive, int sign) {
        BigDecimal open = number(schema, exclusive);
        BigDecimal closed = number(schema, limit);
        return schema.path(exclusive).isBoolean()
                ? schema.path(exclusive).booleanValue()
                : open != null && (closed == null || Integer.signum(open.compareTo(closed)) * sign >= 0);
    }

    private static @Nullable BigDecimal number(JsonNode schema, String keyword) {
        return schema.path(keyword).isNumber() ? schema.path(keyword).decimalValue() : null;
    }

    private static @Nullable BigDecimal tighter(@Nullable BigDecimal one, @Nullable BigDecimal other, int sign) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return Integer.signum(one.compareTo(other)) * sign > 0 ? one : other;
    }

    private void compare(String keyword, JsonNode limit, JsonNode before, int sign) {
        compare(keyword, limit, before.isNumber() ? before.decimalValue() : null, sign);
    }

    /** @param sign 1 where more is tighter */
    private void compare(String keyword, JsonNode limit, @Nullable BigDecimal before, int sign) {
        boolean isNoLimit = !limit.isNumber() || (keyword.startsWith("min") && sign > 0 && isZeroCount(keyword, limit));
        if (isNoLimit || (before != null && Integer.signum(limit.decimalValue().compareTo(before)) * sign <= 0)) {
            return;
        }
        add(keyword, before == null ? "_ADDED" : sign > 0 ? "_INCREASED" : "_DECREASED", before);
    }

    private static boolean isZeroCount(String keyword, JsonNode limit) {
        return !keyword.equals("minimum") && limit.decimalValue().signum() == 0;
    }

    private void add(String keyword, String change, @Nullable Object before) {
        boolean wasThere = before != null && !(before instanceof JsonNode node && node.isMissingNode());
        found.add(new Incompatibility(
                Keywords.constant(keyword) + change,
                place + "/" + keyword,
                "'" + keyword + "' is " + now.path(keyword)
                        + (wasThere ? ", and was " + before : ", and was not there")));
    }
}
