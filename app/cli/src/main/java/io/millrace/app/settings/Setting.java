package io.millrace.app.settings;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A value for an option that is not on the command line.
 *
 * @param entry for options such as {@code --set NAME=VALUE}: the name
 * @param origin the file with the line, or the variable
 */
record Setting(OptionSpec option, @Nullable String entry, String value, String origin) {
    private static final Pattern SECRET =
            Pattern.compile("(?i)^notify\\.|passw|secret|token|credential|(^|[._-])(api|access|private)?key$");
    private static final Pattern LOGIN = Pattern.compile("(?<=://)([^/@:]*):[^/@]*(?=@)");

    /** The option's long name, as files have it: {@code broker-port}. */
    static String key(OptionSpec option) {
        return option.longestName().substring("--".length());
    }

    /** As {@link #key}, in the environment: {@code MILLRACE_BROKER_PORT}. */
    static String variable(String key) {
        return "MILLRACE_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Whether the option has entries with names. */
    static boolean hasEntries(OptionSpec option) {
        return Map.class.isAssignableFrom(option.type());
    }

    /** {@code port}, or {@code set.REGION} for an entry. */
    String name() {
        return entry == null ? key(option) : key(option) + "." + entry;
    }

    /** The same on the command line. */
    String argument() {
        return option.longestName() + "=" + (entry == null ? "" : entry + "=") + value;
    }

    /** The value as it can be shown to everybody. */
    String shown() {
        return shown(name(), value);
    }

    static String shown(String name, String value) {
        return SECRET.matcher(name).find() ? "***" : LOGIN.matcher(value).replaceAll("$1:***");
    }
}
