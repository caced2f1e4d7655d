package io.millrace.app.settings;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * The values of a command's options that come from {@code millrace.yaml} or the environment. Every option has both, by its long name:
 * nothing is declared here. What is on the command line comes before the environment, and that before the file; of an option with
 * entries, such as {@code --set}, each entry for itself.
 */
public final class Settings {
    private final Map<String, OptionSpec> options;
    private final Map<String, List<Setting>> byName = new LinkedHashMap<>();

    private Settings(Map<String, OptionSpec> options) {
        this.options = options;
    }

    /**
     * @param command whose options are looked for
     * @param folder with the file
     * @param warnings is told of variables that were probably meant to be a setting
     */
    public static Settings read(
            CommandSpec command, Path folder, Map<String, String> environment, Consumer<String> warnings) {
        return read(command, folder, text(folder), environment, warnings);
    }

    /** The same with this text in place of the file's. */
    public static Settings read(
            CommandSpec command, Path folder, String text, Map<String, String> environment, Consumer<String> warnings) {
        Map<String, OptionSpec> options = options(command);
        Settings settings = new Settings(options);
        settings.take(SettingsFile.read(file(folder), text, options));
        settings.take(SettingsEnvironment.read(environment, options, warnings));
        return settings;
    }

    public static Path file(Path folder) {
        return folder.resolve(SettingsFile.NAME).normalize();
    }

    /** The text of a folder's file; empty if there is none. */
    public static String text(Path folder) {
        Path file = file(folder);
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.USAGE, file + " cannot be read: " + e.getMessage(), null, e);
        }
    }

    /** Whether the file or the environment has a value for a key. */
    public boolean has(String key) {
        return byName.containsKey(key);
    }

    private static Map<String, OptionSpec> options(CommandSpec command) {
        Map<String, OptionSpec> options = new LinkedHashMap<>();
        for (OptionSpec option : command.options()) {
            boolean isAboutTheCall = option.usageHelp()
                    || option.versionHelp()
                    || option.inherited()
                    || option.longestName().equals("--folder");
            if (!isAboutTheCall && option.longestName().startsWith("--")) {
                options.put(Setting.key(option), option);
            }
        }
        return options;
    }

    /** In the place of what was there by these names. */
    private void take(Collection<Setting> more) {
        Map<String, List<Setting>> taken = new LinkedHashMap<>();
        more.forEach(setting ->
                taken.computeIfAbsent(setting.name(), name -> new ArrayList<>()).add(setting));
        byName.putAll(taken);
    }

    /**
     * The command line with all settings in it that it does not have itself.
     *
     * @param fresh makes what reads a command line; it is needed more than once
     * @param arguments begin with the command
     * @throws MillraceException where a value does not fit its option, with its place
     */
    public String[] into(Supplier<CommandLine> fresh, String... arguments) {
        Set<String> given = new HashSet<>();
        fresh.get()
                .parseArgs(arguments)
                .subcommand()
                .matchedOptions()
                .forEach(option -> given.add(option.longestName()));
        List<String> all = new ArrayList<>(List.of(arguments[0]));
        for (List<Setting> settings : byName.values()) {
            for (Setting setting : settings) {
                if (!given.contains(setting.option().longestName()) || setting.entry() != null) {
                    check(fresh, arguments[0], setting);
                    all.add(setting.argument());
                }
            }
        }
        all.addAll(List.of(arguments).subList(1, arguments.length));
        return all.toArray(String[]::new);
    }

    private static void check(Supplier<CommandLine> fresh, String command, Setting setting) {
        try {
            fresh.get().parseArgs(command, setting.argument());
        } catch (ParameterException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    setting.origin() + ": '" + setting.shown() + "' is not a valid value for " + setting.name(),
                    "'millrace help " + command + "' shows what "
                            + setting.option().longestName() + " accepts.",
                    e);
        }
    }

    /**
     * A value for people.
     *
     * @param value without secrets; empty where there is none
     * @param from the file with the line, the variable, or {@code default}
     */
    public record Shown(String name, String value, String from) {}

    /** Every option with the value that counts, as long as the command line has no other. */
    public List<Shown> shown() {
        List<Shown> all = new ArrayList<>();
        options.forEach((key, option) -> {
            List<Setting> given = byName.values().stream()
                    .flatMap(List::stream)
                    .filter(setting -> setting.option().equals(option))
                    .toList();
            if (given.isEmpty()) {
                String value = option.defaultValue();
                all.add(new Shown(key, value == null ? "" : value, "default"));
            }
            given.forEach(setting -> all.add(new Shown(setting.name(), setting.shown(), setting.origin())));
        });
        return all;
    }
}
