package io.millrace.planner.result;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.json.CompiledPlanJson;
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
import java.util.regex.Pattern;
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

    private static final Pattern INSTANT_TYPE = Pattern.compile("LOCAL.TIME.ZONE");

    /** The functions that use the session's zone although they neither take nor give an instant. */
    private static final Pattern IN_SESSION_ZONE =
            Pattern.compile("\\$(LOCALTIME(STAMP)?|CURRENT_(DATE|TIME)|FROM_UNIXTIME|UNIX_TIMESTAMP)\\$");

    /** The functions whose zones are text arguments after the first. */
    private static final Pattern WITH_ZONE =
            Pattern.compile("pg\\$(tolocal|toinstant|zoneoffset)\\$|\\$CONVERT_TZ\\$|pg\\$datetrunczoned\\$");

    private static final Pattern ANY_USE = Pattern.compile(INSTANT_TYPE + "|" + IN_SESSION_ZONE + "|" + WITH_ZONE);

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
        if (!ANY_USE.matcher(script.planJson()).find()) {
            return null;
        }
        String set = script.configuration().getOrDefault(ViewSettings.ZONE, "default");
        Search search = new Search(set.equals("default") ? null : ZoneId.of(set), new TreeMap<>());
        CompiledPlanJson.parse(script.planJson()).nodes().forEach(search::visit);
        return search.digests.isEmpty() ? null : new ZoneUse(search.digests, false);
    }

    /** What both use, with different rules. */
    public static List<String> changed(@Nullable ZoneUse one, @Nullable ZoneUse other) {
        return one == null || other == null ? List.of() : FunctionCode.changed(one.digests, other.digests);
    }

    /** Whether a result of {@link FunctionCode#changed} is a zone, and not a class. */
    public static boolean isZone(String changed) {
        return changed.startsWith("the ");
    }

    /** @param session null for the project's zone */
    private record Search(@Nullable ZoneId session, Map<String, String> digests) {
        void visit(JsonNode json) {
            if (json.has("kind") && (json.has("operands") || json.has("value") || json.has("internalName"))) {
                visitExpression(json);
            } else if (isInstant(json.path("timeAttributeType")) || isInstant(json.path("timeField"))) {
                addSession();
            }
            if (json.isArray()) {
                json.forEach(this::visit);
            }
            json.properties().stream()
                    .filter(field -> !field.getKey().equals("resolvedTable"))
                    .forEach(field -> visit(field.getValue()));
        }

        private void visitExpression(JsonNode expression) {
            String function = expression.path("internalName").asText()
                    + expression.path("systemName").asText();
            JsonNode operands = expression.path("operands");
            boolean hasInstant = isInstant(expression.path("type"));
            for (int i = 0; i < operands.size(); i++) {
                JsonNode operand = operands.get(i);
                hasInstant |= isInstant(operand.path("type"));
                boolean isZone = WITH_ZONE.matcher(function).find()
                        && (function.contains("CONVERT_TZ") ? i > 0 : i == operands.size() - 1);
                if (isZone && !operand.has("value")) {
                    digests.computeIfAbsent(OF_ALL, all -> digestOfAll());
                } else if (isZone || function.startsWith("pg$")) {
                    addRegion(operand.path("value").asText());
                }
            }
            if (hasInstant || IN_SESSION_ZONE.matcher(function).find()) {
                addSession();
            }
        }

        private void addSession() {
            if (session == null) {
                digests.put(OF_PROJECT, digest(ZoneId.systemDefault()));
            } else {
                addRegion(session.getId());
            }
        }

        private void addRegion(String name) {
            String id = REGIONS.get(name);
            if (id != null && !ZoneId.of(id).getRules().isFixedOffset()) {
                digests.put("the definition of time zone " + id, digest(ZoneId.of(id)));
            }
        }
    }

    private static boolean isInstant(JsonNode type) {
        return INSTANT_TYPE
                .matcher(type.isContainerNode() ? type.toString() : type.asText())
                .find();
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
