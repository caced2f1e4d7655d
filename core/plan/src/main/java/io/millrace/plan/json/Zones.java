package io.millrace.plan.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The time zones that the expressions and windows of a plan can use. */
public final class Zones {
    private static final Pattern INSTANT_TYPE = Pattern.compile("LOCAL.TIME.ZONE");

    /** The functions that use the session's zone although they neither take nor give an instant. */
    private static final Pattern IN_SESSION_ZONE =
            Pattern.compile("\\$(LOCALTIME(STAMP)?|CURRENT_(DATE|TIME)|FROM_UNIXTIME|UNIX_TIMESTAMP)\\$");

    /** The functions whose zones are text arguments after the first. */
    private static final Pattern WITH_ZONE =
            Pattern.compile("pg\\$(tolocal|toinstant|zoneoffset)\\$|\\$CONVERT_TZ\\$|pg\\$datetrunczoned\\$");

    private static final Pattern ANY_USE = Pattern.compile(INSTANT_TYPE + "|" + IN_SESSION_ZONE + "|" + WITH_ZONE);

    private final Set<String> names = new HashSet<>();
    private boolean usesSession;
    private boolean usesAny;

    private Zones() {}

    static Zones in(String json) {
        Zones zones = new Zones();
        if (ANY_USE.matcher(json).find()) {
            CompiledPlanJson.parse(json).nodes().forEach(zones::visit);
        }
        return zones;
    }

    /** The literals that may name a zone. */
    public Set<String> names() {
        return names;
    }

    public boolean usesSession() {
        return usesSession;
    }

    /** Whether the name of a zone is computed. */
    public boolean usesAny() {
        return usesAny;
    }

    private void visit(JsonNode json) {
        if (json.has("kind") && (json.has("operands") || json.has("value") || json.has("internalName"))) {
            visitExpression(json);
        } else {
            usesSession |= isInstant(json.path("timeAttributeType")) || isInstant(json.path("timeField"));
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
        usesSession |= isInstant(expression.path("type"))
                || IN_SESSION_ZONE.matcher(function).find();
        for (int i = 0; i < operands.size(); i++) {
            JsonNode operand = operands.get(i);
            usesSession |= isInstant(operand.path("type"));
            boolean isZone = WITH_ZONE.matcher(function).find()
                    && (function.contains("CONVERT_TZ") ? i > 0 : i == operands.size() - 1);
            if (isZone && !operand.has("value")) {
                usesAny = true;
            } else if (isZone || function.startsWith("pg$")) {
                names.add(operand.path("value").asText());
            }
        }
    }

    private static boolean isInstant(JsonNode type) {
        return INSTANT_TYPE
                .matcher(type.isContainerNode() ? type.toString() : type.asText())
                .find();
    }
}
