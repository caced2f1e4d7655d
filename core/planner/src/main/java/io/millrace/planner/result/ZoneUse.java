package io.millrace.planner.result;

import io.millrace.plan.json.Zones;
import io.millrace.planner.postgres.value.ViewSettings;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the rules of the time zones that a plan can use. A retraction is computed again with the rules of the Java that runs now, so state is
 * only valid under the rules that it was computed with.
 *
 * @param digests by a phrase for users that names what can change. Stored plans contain both
 * @param isAssumed whether the state is from a release that recorded none, so that they are those of its first start since
 */
public record ZoneUse(Map<String, String> digests, boolean isAssumed) {
    private static final String OF_PROJECT = "the project's time zone";
    private static final String OF_ALL = "the database of time zones";

    /** Later transitions follow from the same recurring rules. */
    private static final Instant END = Instant.parse("2100-01-01T00:00:00Z");

    private static final Map<String, String> REGIONS = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private static final Map<ZoneId, String> DIGESTS = new ConcurrentHashMap<>();

    static {
        ZoneId.getAvailableZoneIds().forEach(id -> REGIONS.put(id, id));
    }

    public ZoneUse {
        digests = Collections.unmodifiableMap(new TreeMap<>(digests));
    }

    /** Under the rules and the default zone of this process; null if the plan uses no zone. */
    public static @Nullable ZoneUse of(PlannedScript script) {
        Zones zones = script.compiled().zones();
        Map<String, String> digests = new TreeMap<>();
        String session = script.configuration().getOrDefault(ViewSettings.ZONE, "default");
        if (zones.usesSession() && session.equals("default")) {
            digests.put(OF_PROJECT, digest(ZoneId.systemDefault()));
        } else if (zones.usesSession()) {
            addRegion(ZoneId.of(session).getId(), digests);
        }
        if (zones.usesAny()) {
            digests.put(OF_ALL, digestOfAll());
        }
        zones.names().forEach(name -> addRegion(name, digests));
        return digests.isEmpty() ? null : new ZoneUse(digests, false);
    }

    /** What both use, with different rules. */
    public static List<String> changed(@Nullable ZoneUse one, @Nullable ZoneUse other) {
        return one == null || other == null ? List.of() : FunctionCode.changed(one.digests, other.digests);
    }

    /** Whether a result of {@link FunctionCode#changed} is a zone, and not a class. */
    public static boolean isZone(String changed) {
        return changed.startsWith("the ");
    }

    private static void addRegion(String name, Map<String, String> digests) {
        String id = REGIONS.get(name);
        if (id != null && !ZoneId.of(id).getRules().isFixedOffset()) {
            digests.put("the definition of time zone " + id, digest(ZoneId.of(id)));
        }
    }

    private static String digestOfAll() {
        Set<String> ids = new TreeSet<>(REGIONS.values());
        return hash(ids.stream().map(id -> id + digest(ZoneId.of(id))).collect(Collectors.joining()));
    }

    /** Of the offsets at all times, however the database encodes them. */
    private static String digest(ZoneId zone) {
        return DIGESTS.computeIfAbsent(zone, first -> {
            ZoneRules rules = zone.getRules();
            StringBuilder offsets =
                    new StringBuilder().append(rules.getOffset(END).getTotalSeconds());
            for (ZoneOffsetTransition change = rules.previousTransition(END);
                    change != null;
                    change = rules.previousTransition(change.getInstant())) {
                offsets.append(' ').append(change.toEpochSecond());
                offsets.append(' ').append(change.getOffsetBefore().getTotalSeconds());
            }
            return hash(offsets.toString());
        });
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
