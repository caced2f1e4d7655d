package io.millrace.registry.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.registry.Registry;
import io.millrace.registry.RegistryException;
import io.millrace.registry.schema.CompatibilityLevel;
import io.millrace.registry.store.Mode;
import io.millrace.registry.store.Settings;
import io.millrace.registry.store.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compatibility and modes, for one subject, a context or all; and what the registry says about itself. */
final class SettingRoutes {
    /** The release of Confluent's registry whose API this is; clients ask what they may expect. */
    private static final String VERSION = "7.5.3";

    /** What that one can be told as well. Who asks for it has to hear that it will not happen. */
    private static final List<String> NOT_OFFERED = List.of(
            "alias",
            "compatibilityGroup",
            "compatibilityPolicy",
            "defaultMetadata",
            "defaultRuleSet",
            "overrideMetadata",
            "overrideRuleSet",
            "validateFields");

    private final Registry registry;

    SettingRoutes(Registry registry) {
        this.registry = registry;
    }

    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        for (String subject : List.of("", "/{subject}")) {
            routes.add(Route.get("/config" + subject, this::settings));
            routes.add(Route.put("/config" + subject, this::changeSettings));
            routes.add(Route.delete("/config" + subject, this::forgetSettings));
            routes.add(Route.get("/mode" + subject, this::mode));
            routes.add(Route.put("/mode" + subject, this::changeMode));
            routes.add(Route.delete("/mode" + subject, this::forgetMode));
        }
        routes.add(Route.get("/contexts", call -> registry.read(state -> List.copyOf(state.contexts()))));
        routes.add(Route.get("/v1/metadata/version", call -> Map.of("version", VERSION, "commitId", "")));
        routes.add(Route.get(
                "/v1/metadata/id", call -> Map.of("id", "", "scope", Map.of("path", List.of(), "clusters", Map.of()))));
        routes.add(Route.get("/", call -> Map.of()));
        return routes;
    }

    private Object settings(Call call) {
        Subject scope = call.scope();
        boolean isEnough = scope.name().isEmpty() || call.flag("defaultToGlobal");
        return registry.read(state -> {
            Settings said = isEnough ? state.settingsFor(scope) : state.settings(scope);
            if (said == null) {
                throw RegistryException.noCompatibility(scope);
            }
            return settings(said, "compatibilityLevel");
        });
    }

    private static ObjectNode settings(Settings settings, String level) {
        ObjectNode answer = Json.mapper().createObjectNode();
        if (settings.level() != null) {
            answer.put(level, settings.level().name());
        }
        if (Boolean.TRUE.equals(settings.normalize())) {
            answer.put("normalize", true);
        }
        return answer;
    }

    private Object changeSettings(Call call) {
        JsonNode body = call.body();
        for (String name : NOT_OFFERED) {
            if (body.hasNonNull(name)) {
                throw RegistryException.of(422, "'" + name + "' is not supported by this registry.");
            }
        }
        String wanted = Call.textOrNull(body, "compatibility");
        CompatibilityLevel level = CompatibilityLevel.named(wanted);
        Boolean normalize =
                body.path("normalize").isBoolean() ? body.path("normalize").booleanValue() : null;
        if (level == null && (wanted != null || normalize == null)) {
            throw RegistryException.invalidLevel(String.valueOf(wanted));
        }
        Settings change = new Settings(level, normalize);
        registry.set(call.scope(), change);
        return settings(change, "compatibility");
    }

    private Object forgetSettings(Call call) {
        Subject scope = call.scope();
        if (!scope.name().isEmpty() && registry.read(state -> state.settings(scope) == null)) {
            throw RegistryException.noSubject(scope);
        }
        Settings before = registry.set(scope, (Settings) null);
        return before == null
                ? settings(registry.read(state -> state.settingsFor(scope)), "compatibilityLevel")
                : settings(before, "compatibilityLevel");
    }

    private Object mode(Call call) {
        Subject scope = call.scope();
        boolean isEnough = scope.name().isEmpty() || call.flag("defaultToGlobal");
        return registry.read(state -> {
            Mode said = isEnough ? state.modeFor(scope) : state.mode(scope);
            if (said == null) {
                throw RegistryException.noMode(scope);
            }
            return mode(said);
        });
    }

    private static Map<String, String> mode(Mode mode) {
        return Map.of("mode", mode.name());
    }

    private Object changeMode(Call call) {
        String wanted = Call.textOrNull(call.body(), "mode");
        Mode mode = Mode.named(wanted);
        if (mode == null) {
            throw RegistryException.invalidMode(String.valueOf(wanted));
        }
        registry.set(call.scope(), mode, call.flag("force"));
        return mode(mode);
    }

    private Object forgetMode(Call call) {
        Subject scope = call.scope();
        if (!scope.name().isEmpty() && registry.read(state -> state.mode(scope) == null)) {
            throw RegistryException.noSubject(scope);
        }
        @Nullable Mode before = registry.set(scope, (Mode) null, false);
        return mode(before == null ? registry.read(state -> state.modeFor(scope)) : before);
    }
}
