package io.millrace.app.settings;

import io.millrace.data.NearestName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/** Variables such as {@code MILLRACE_BROKER_PORT}, and {@code MILLRACE_SET_REGION} for {@code --set REGION=…}. */
final class SettingsEnvironment {
    /** What the program's start and its tests take. */
    private static final Set<String> OTHERS = Set.of(
            "MILLRACE_JAVA_HOME",
            "MILLRACE_JAVA_OPTIONS",
            "MILLRACE_PYTHON",
            "MILLRACE_TEST_PROGRAMS",
            "MILLRACE_TEST_HIDE");

    private SettingsEnvironment() {}

    /**
     * @param options by their keys
     * @param warnings is told of variables that were probably meant to be one
     */
    static List<Setting> read(
            Map<String, String> environment, Map<String, OptionSpec> options, Consumer<String> warnings) {
        Map<String, OptionSpec> variables = new TreeMap<>();
        options.forEach((key, option) -> variables.put(Setting.variable(key), option));
        List<Setting> found = new ArrayList<>();
        for (Map.Entry<String, String> given : new TreeMap<>(environment).entrySet()) {
            String name = given.getKey();
            if (!name.startsWith("MILLRACE_") || OTHERS.contains(name) || isOfKubernetes(given.getValue())) {
                continue;
            }
            Setting setting = setting(name, given.getValue(), variables);
            if (setting != null) {
                found.add(setting);
            } else {
                Set<String> known = new TreeSet<>(variables.keySet());
                NearestName.of(name, known)
                        .ifPresent(near -> warnings.accept(name + " is not a setting. Did you mean " + near + "?"));
            }
        }
        return found;
    }

    private static @Nullable Setting setting(String name, String value, Map<String, OptionSpec> variables) {
        OptionSpec option = variables.get(name);
        if (option != null) {
            return Setting.hasEntries(option) ? null : new Setting(option, null, value, name);
        }
        for (Map.Entry<String, OptionSpec> variable : variables.entrySet()) {
            String prefix = variable.getKey() + "_";
            if (Setting.hasEntries(variable.getValue()) && name.startsWith(prefix)) {
                return new Setting(variable.getValue(), name.substring(prefix.length()), value, name);
            }
        }
        return null;
    }

    /** Beside a service that is called millrace, Kubernetes sets {@code MILLRACE_PORT=tcp://10.0.0.7:8080} for every program. */
    private static boolean isOfKubernetes(String value) {
        return value.startsWith("tcp://") || value.startsWith("udp://");
    }
}
