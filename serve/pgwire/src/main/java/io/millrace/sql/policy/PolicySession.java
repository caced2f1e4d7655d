package io.millrace.sql.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.plan.type.Kind;
import io.millrace.planner.postgres.PolicyForms;
import io.millrace.serve.table.PolicyReader;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.TextValues;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions of a session, as the condition of a policy sees them. */
record PolicySession(PolicyReader reader, Instant now) implements SessionCaller {
    static final Set<String> CLOCKS = Set.of("now", "statement_timestamp");

    private static final Set<String> OF_READER = Set.of(
            "current_user",
            "session_user",
            "current_role",
            "current_setting",
            PolicyForms.CLAIMS,
            PolicyForms.CLAIM,
            PolicyForms.NUMBER,
            PolicyForms.ELEMENTS);
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");
    private static final Pattern UUID = Pattern.compile("(\\p{XDigit}{4}-?){7}\\p{XDigit}{4}");

    static boolean has(String function) {
        return CLOCKS.contains(function) || OF_READER.contains(function);
    }

    @Override
    public @Nullable String call(String function, List<@Nullable String> given) {
        List<String> arguments = new ArrayList<>();
        for (String each : given) {
            if (each != null) {
                arguments.add(each);
            }
        }
        return arguments.size() < given.size()
                ? null
                : switch (function) {
                    case PolicyForms.CLAIMS -> reader.setting(PolicyReader.CLAIMS_SETTING);
                    case PolicyForms.CLAIM -> reader.claim(arguments.get(0));
                    case PolicyForms.NUMBER -> fits(arguments.get(0), Kind.NUMERIC) ? arguments.get(0) : null;
                    case PolicyForms.ELEMENTS -> elements(arguments.get(0), Kind.valueOf(arguments.get(1)));
                    case "current_setting" ->
                        setting(arguments.get(0), arguments.size() > 1 && TextValues.bool(arguments.get(1)));
                    default -> CLOCKS.contains(function) ? now.toString() : reader.user();
                };
    }

    private @Nullable String setting(String name, boolean mayBeMissing) {
        String value = reader.setting(name);
        if (value == null && !mayBeMissing && !name.equals(PolicyReader.CLAIMS_SETTING)) {
            throw new SqlFailure(SqlState.UNKNOWN_SETTING, "there is no setting \"" + name + "\"");
        }
        return value;
    }

    private static boolean fits(String text, Kind kind) {
        return kind.isNumber()
                ? NUMBER.matcher(text).matches()
                : kind != Kind.UUID || UUID.matcher(text).matches();
    }

    private static String elements(String json, Kind kind) {
        JsonNode value;
        try {
            value = Json.exactMapper().readTree(json);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
        Stream<String> texts = value.isObject()
                ? value.propertyStream().map(Map.Entry::getKey)
                : (value.isArray() ? value.valueStream() : Stream.of(value))
                        .filter(each -> each.isTextual() || each.isNumber())
                        .map(JsonNode::asText);
        return texts.filter(text -> fits(text, kind))
                .map(text -> '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(",", "{", "}"));
    }
}
