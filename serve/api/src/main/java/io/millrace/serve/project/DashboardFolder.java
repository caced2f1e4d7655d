package io.millrace.serve.project;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** The folder {@code dashboards} of a project. Its files are read when somebody asks, so it needs no watcher. Thread-safe. */
public final class DashboardFolder {
    private static final String FOLDER = "dashboards";
    private static final String ENDING = ".yaml";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,100}");
    private static final String NAME_HINT =
            "A name has up to 100 letters, digits, - and _, and its file ends in .yaml.";
    private static final int MAX_BYTES = 256 << 10;

    private final Path folder;

    /** By file name, to parse only what has changed. */
    private final Map<String, Parsed> parsed = new HashMap<>();

    private record Parsed(String text, Dashboard dashboard) {}

    public DashboardFolder(Path project) {
        this.folder = project.resolve(FOLDER);
    }

    /** All dashboards by name, including those whose files have a problem. */
    public synchronized List<Dashboard> list() {
        try {
            List<String> files = FileTrees.list(folder).stream()
                    .filter(Files::isRegularFile)
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .filter(file -> !file.startsWith(".") && (file.endsWith(ENDING) || file.endsWith(".yml")))
                    .sorted()
                    .toList();
            parsed.keySet().retainAll(files);
            return files.stream().map(this::load).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(Dashboard.broken(
                    FOLDER,
                    FOLDER,
                    new Dashboard.Problem(FOLDER + ": The folder cannot be read: " + e, "Check its permissions.")));
        }
    }

    private Dashboard load(String file) {
        String name = file.endsWith(ENDING) ? file.substring(0, file.length() - ENDING.length()) : file;
        try {
            requireName(name, path(file) + ": The file name is not valid");
            String text = read(file);
            Parsed known = parsed.get(file);
            if (known == null || !known.text().equals(text)) {
                known = new Parsed(text, new DashboardParser(path(file), text).dashboard(name));
                parsed.put(file, known);
            }
            return known.dashboard();
        } catch (MillraceException e) {
            return Dashboard.broken(
                    name,
                    path(file),
                    new Dashboard.Problem(String.valueOf(e.getMessage()), Objects.requireNonNullElse(e.hint(), "")));
        }
    }

    private String read(String file) {
        try {
            if (Files.size(folder.resolve(file)) > MAX_BYTES) {
                throw tooLarge(file);
            }
            return Files.readString(folder.resolve(file));
        } catch (CharacterCodingException e) {
            throw refusal(path(file) + ": The file is not valid UTF-8", "Save it as UTF-8.");
        } catch (IOException e) {
            throw refusal(path(file) + ": The file cannot be read: " + e, "Check its permissions.");
        }
    }

    /**
     * Adds a panel at the end of a dashboard, which is created if it does not exist. The rest of the file keeps its text.
     *
     * @param panel its keys and values, in the order in which to write them
     * @throws MillraceException with {@link ErrorCode#OPTION} if the name or the panel is not valid; with another code if the file
     *     cannot take it
     */
    public synchronized Dashboard add(String name, Map<String, Object> panel) {
        requireName(name, "'" + name + "' is not a valid name for a dashboard");
        String file = name + ENDING;
        String entry = yaml(panel);
        String text = "panels:\n" + indented(entry, 2);
        try {
            var unused = new DashboardParser("", text).dashboard(name);
        } catch (MillraceException e) {
            String reason = String.valueOf(e.getMessage()).replaceFirst("^[:\\d]* ", "");
            throw new MillraceException(ErrorCode.OPTION, reason, e.hint(), e);
        }
        if (Files.exists(folder.resolve(file))) {
            text = appended(file, read(file), entry);
        }
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw tooLarge(file);
        }
        Dashboard dashboard = new DashboardParser(path(file), text).dashboard(name);
        try {
            AtomicFile.write(folder.resolve(file), text);
        } catch (IOException e) {
            throw refusal(path(file) + ": The file cannot be written: " + e, "Check that the folder is writable.");
        }
        return dashboard;
    }

    private static String appended(String file, String text, String entry) {
        DashboardParser parser = new DashboardParser(path(file), text);
        var unused = parser.dashboard(file); // a mistake is reported at its place in the file as it is
        SequenceNode panels = parser.panels();
        if (panels.getFlowStyle() == DumperOptions.FlowStyle.FLOW) {
            throw refusal(
                    path(file) + ": A panel cannot be added to a list in [brackets]",
                    "Start each panel on a line of its own with '- '.");
        }
        // The list ends where the next key starts, or with the file.
        Mark end = panels.getEndMark();
        List<String> lines = new ArrayList<>(text.lines().toList());
        boolean endsFile = end.getIndex() >= text.codePointCount(0, text.length());
        String dashLine = lines.get(panels.getStartMark().getLine());
        lines.addAll(
                endsFile ? lines.size() : Math.min(lines.size(), end.getLine()),
                indented(entry, dashLine.length() - dashLine.stripLeading().length())
                        .lines()
                        .toList());
        String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
        return String.join(lineEnd, lines) + lineEnd;
    }

    /** A list with one entry. Text of several lines becomes a literal block where YAML allows it. */
    private static String yaml(Map<String, Object> panel) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setSplitLines(false);
        return new Yaml(options).dump(List.of(panel));
    }

    private static String indented(String text, int spaces) {
        return text.replaceAll("(?md)^(?=.)", " ".repeat(spaces));
    }

    private static void requireName(String name, String message) {
        if (!NAME.matcher(name).matches()) {
            throw new MillraceException(ErrorCode.OPTION, message, NAME_HINT, null);
        }
    }

    private static String path(String file) {
        return FOLDER + "/" + file;
    }

    private static MillraceException tooLarge(String file) {
        return refusal(path(file) + ": A dashboard has at most " + (MAX_BYTES >> 10) + " KB", "Split it.");
    }

    private static MillraceException refusal(String message, String hint) {
        return new MillraceException(ErrorCode.USAGE, message, hint, null);
    }
}
