package io.millrace.app.settings;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code millrace.yaml}. A key is the long name of an option. Those that begin alike can stand together: {@code outside: {port: 9093}} is
 * {@code outside-port: 9093}. Paths are seen from the folder of the file.
 */
final class SettingsFile {
    static final String NAME = "millrace.yaml";

    private final Path file;
    private final Map<String, OptionSpec> options;
    private final Map<String, Mark> seen = new LinkedHashMap<>();
    private final List<Setting> found = new ArrayList<>();

    private SettingsFile(Path file, Map<String, OptionSpec> options) {
        this.file = file;
        this.options = options;
    }

    /**
     * What a file with this text says.
     *
     * @param options by their keys
     */
    static List<Setting> read(Path file, String text, Map<String, OptionSpec> options) {
        SettingsFile settings = new SettingsFile(file, options);
        try {
            Node root = new Yaml().compose(new StringReader(text));
            if (root != null && !Tag.NULL.equals(root.getTag())) {
                settings.readGroup(root, "");
            }
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark();
            throw settings.wrong(mark, String.valueOf(e.getProblem()), "The file must be YAML, such as 'port: 9090'.");
        }
        return settings.found;
    }

    private void readGroup(Node node, String prefix) {
        if (!(node instanceof MappingNode group)) {
            String what = prefix.isEmpty() ? "This" : "'" + prefix + "'";
            throw wrong(
                    node.getStartMark(),
                    what + " has no key",
                    "Write each setting as 'key: value', such as 'port: 9090'.");
        }
        for (NodeTuple entry : group.getValue()) {
            Node name = entry.getKeyNode();
            Node value = entry.getValueNode();
            String key = (prefix.isEmpty() ? "" : prefix + "-") + text(name);
            OptionSpec option = options.get(key);
            boolean isGroup = value instanceof MappingNode && (option == null || !Setting.hasEntries(option));
            if (isGroup && options.keySet().stream().anyMatch(other -> other.startsWith(key + "-"))) {
                readGroup(value, key);
            } else if (option == null) {
                throw wrong(
                        name.getStartMark(),
                        "There is no setting '" + key + "'.",
                        (NearestName.sentence(key, options.keySet()) + " 'millrace config' lists all settings.")
                                .strip());
            } else {
                readOption(option, key, name.getStartMark(), value);
            }
        }
    }

    private void readOption(OptionSpec option, String key, Mark place, Node value) {
        Mark before = seen.put(key, place);
        if (before != null) {
            throw wrong(place, "'" + key + "' is already set in line " + (before.getLine() + 1) + ".", null);
        }
        if (Setting.hasEntries(option)) {
            if (!(value instanceof MappingNode entries)) {
                throw wrong(
                        value.getStartMark(),
                        "'" + key + "' must be a map of names to values.",
                        "For example: '" + key + ": {NAME: value}'.");
            }
            for (NodeTuple entry : entries.getValue()) {
                add(option, text(entry.getKeyNode()), entry.getValueNode());
            }
        } else if (value instanceof SequenceNode list && option.isMultiValue()) {
            list.getValue().forEach(element -> add(option, null, element));
        } else {
            add(option, null, value);
        }
    }

    private void add(OptionSpec option, @Nullable String entry, Node value) {
        String text = text(value);
        boolean isPath = option.type() == Path.class;
        found.add(new Setting(
                option,
                entry,
                isPath ? file.toAbsolutePath().resolveSibling(text).normalize().toString() : text,
                file + ":" + (value.getStartMark().getLine() + 1)));
    }

    private String text(Node node) {
        if (node instanceof ScalarNode scalar && !Tag.NULL.equals(scalar.getTag())) {
            return scalar.getValue();
        }
        throw wrong(node.getStartMark(), "A single value is expected here.", null);
    }

    private MillraceException wrong(Mark place, String what, @Nullable String remedy) {
        String where = file + ":" + (place.getLine() + 1) + ":" + (place.getColumn() + 1);
        return new MillraceException(ErrorCode.USAGE, where + ": " + what, remedy, null);
    }
}
