package io.millrace.serve.project;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.log.Spans;
import io.millrace.serve.project.Dashboard.Place;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads typed values from the nodes of a dashboard file, and reports each mistake as a {@link MillraceException} with its line and column.
 * It constructs no objects from YAML tags.
 *
 * @param file the path to name in messages
 */
record YamlFile(String file, String text) {

    /** Null if the file is empty. */
    @Nullable
    Node root() {
        try {
            return new Yaml().compose(new StringReader(text));
        } catch (MarkedYAMLException e) {
            throw mistakeAt(
                    e.getProblemMark(),
                    "This is not valid YAML: " + e.getProblem(),
                    "Check the indentation. Put text that contains ': ' in quotes, or below 'sql: |'.");
        } catch (YAMLException e) {
            throw mistakeAt(null, "This is not valid YAML: " + e.getMessage(), "Save the file as plain text.");
        }
    }

    /** A mapping with fixed keys. */
    Map<String, Node> keys(Node node, String what, List<String> known) {
        String all = "Its keys are " + String.join(", ", known) + ".";
        Map<String, Node> keys = new LinkedHashMap<>();
        entries(node, what, all).forEach((key, entry) -> {
            if (!known.contains(key)) {
                throw mistake(
                        entry.getKeyNode(), what + " has no key '" + key + "'", NearestName.hint(key, known, all));
            }
            keys.put(key, entry.getValueNode());
        });
        return keys;
    }

    /** A mapping with any keys, in the order of the file. */
    Map<String, NodeTuple> entries(Node node, String what, String hint) {
        if (!(node instanceof MappingNode mapping)) {
            throw mistake(node, what + " must consist of 'key: value' lines", hint);
        }
        Map<String, NodeTuple> entries = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = entry.getKeyNode() instanceof ScalarNode name ? name.getValue() : "";
            if (entries.put(key, entry) != null) {
                throw mistake(
                        entry.getKeyNode(), "'" + key + "' is set twice", "Remove one. A new panel starts with '- '.");
            }
        }
        return entries;
    }

    /** The items of a list; a single value counts as a list of one, and a missing one as an empty list. */
    static List<Node> items(@Nullable Node node) {
        return node instanceof SequenceNode list
                ? list.getValue()
                : Stream.<Node>ofNullable(node).toList();
    }

    @Nullable
    String optional(Map<String, Node> keys, String key) {
        Node value = keys.get(key);
        return value == null ? null : scalar(value, key).getValue();
    }

    ScalarNode scalar(Node node, String key) {
        if (node instanceof ScalarNode scalar
                && !Tag.NULL.equals(scalar.getTag())
                && !scalar.getValue().isBlank()) {
            return scalar;
        }
        throw mistake(
                node,
                "'" + key + "' needs one value",
                "Write it after the colon, in quotes if it starts with [, { or #.");
    }

    String oneOf(Node node, String key, List<String> choices) {
        String value = scalar(node, key).getValue();
        if (!choices.contains(value)) {
            throw mistake(
                    node,
                    "'" + value + "' is not a valid value for '" + key + "'",
                    "Use one of " + String.join(", ", choices) + ".");
        }
        return value;
    }

    /** A constant that is written in lower case. */
    <E extends Enum<E>> E constant(Node node, String key, Class<E> type) {
        List<String> words = Stream.of(type.getEnumConstants())
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        return type.getEnumConstants()[words.indexOf(oneOf(node, key, words))];
    }

    int wholeNumber(Node node, String key, int least, int most, String hint) {
        String value = scalar(node, key).getValue();
        if (!value.matches("0|[1-9]\\d{0,8}") || Integer.parseInt(value) < least || Integer.parseInt(value) > most) {
            throw mistake(node, "'" + key + "' must be a whole number from " + least + " to " + most, hint);
        }
        return Integer.parseInt(value);
    }

    BigDecimal number(Node node, String key) {
        String value = scalar(node, key).getValue();
        if (!value.matches("-?\\d{1,38}(\\.\\d{1,38})?")) {
            throw mistake(
                    node,
                    "'" + value + "' is not a valid number for '" + key + "'",
                    "Write it without a unit or separators, such as 1500 or 0.95.");
        }
        return new BigDecimal(value);
    }

    long durationMillis(Node node, String key) {
        return Spans.millis(scalar(node, key).getValue(), where(node.getStartMark()));
    }

    Place place(ScalarNode sql) {
        Mark start = sql.getStartMark();
        if (sql.getScalarStyle() == ScalarStyle.LITERAL) {
            // The query starts in the line after the bar, and each line has lost the same indentation.
            List<String> lines = sql.getValue().lines().toList();
            int first = (int) lines.stream().takeWhile(String::isBlank).count();
            String inFile =
                    text.lines().skip(start.getLine() + 1L + first).findFirst().orElse("");
            int indentation = inFile.length() - lines.get(first).length();
            return new Place(start.getLine() + 2, indentation + 1, inFile.endsWith(lines.get(first)));
        }
        boolean isExact = sql.isPlain() && sql.getEndMark().getLine() == start.getLine();
        return new Place(start.getLine() + 1, start.getColumn() + 1, isExact);
    }

    private String where(@Nullable Mark mark) {
        return mark == null ? file : file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
    }

    MillraceException mistake(Node node, String what, String hint) {
        return mistakeAt(node.getStartMark(), what, hint);
    }

    MillraceException mistakeAt(@Nullable Mark mark, String what, String hint) {
        return new MillraceException(ErrorCode.USAGE, where(mark) + ": " + what, hint, null);
    }
}
