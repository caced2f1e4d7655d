package io.millrace.serve.alert;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.Spans;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How the rows of a table become alerts: its options {@code alert.*}. */
public final class AlertRule {
    private static final Pattern TITLE_COLUMN =
            Pattern.compile("(?i).*(reason|message|text|description|title|alert|rule)");
    private static final int LINE_CHARACTERS = 200;
    private static final int TEXT_CHARACTERS = 2000;
    private static final int ROW_BYTES = 16_384;

    private final TableDescriptor table;
    private final Map<String, String> options;
    private final List<String> columns;
    private final List<String> key;
    private final List<String> groupBy;
    private final Template title;
    private final Template text;
    private final Template severity;
    private final Policy policy;

    /** @throws MillraceException if an option does not fit the table */
    public AlertRule(TableDescriptor table, Map<String, String> options) {
        this.table = table;
        this.options = Map.copyOf(options);
        this.columns = table.columns().stream().map(TableColumn::name).toList();
        if (!table.alert()) {
            throw wrong("alert", "it has to be 'true' for the options 'alert.*' to apply", "Add 'alert' = 'true'.");
        }
        if (!table.appendOnly() && options.containsKey("alert.resolve-after")) {
            throw wrong(
                    "alert.resolve-after",
                    "with a primary key, an alert ends when its row goes away",
                    "Leave the option out.");
        }
        this.key = known(
                "alert.key",
                list(
                        "alert.key",
                        table.appendOnly()
                                ? columns
                                : table.primaryKey().stream()
                                        .filter(columns::contains)
                                        .toList()));
        this.groupBy = known("alert.group-by", list("alert.group-by", List.of()));
        Optional<String> titleColumn =
                columns.stream().filter(TITLE_COLUMN.asMatchPredicate()).findFirst();
        this.title = template(
                "alert.title", titleColumn.map(name -> "{{" + name + "}}").orElse(table.name()));
        this.text = template(
                "alert.text",
                columns.stream()
                        .filter(name -> !title.columns().contains(name))
                        .map(name -> name + ": {{" + name + "}}")
                        .collect(Collectors.joining(", ")));
        this.severity = template("alert.severity", "warning");
        this.policy = new Policy(
                list("alert.to", List.of()),
                millis("alert.group-wait", "5 s"),
                millis("alert.group-interval", "1 min"),
                millis("alert.repeat", "0 s"),
                table.appendOnly() ? Math.max(1, millis("alert.resolve-after", "1 h")) : 0);
    }

    private List<String> list(String option, List<String> otherwise) {
        String given = options.get(option);
        if (option.equals("alert.key") && "".equals(given)) {
            return List.of(); // all rows are one alert
        }
        return given == null
                ? otherwise
                : Stream.of(given.split("[,;]", -1)).map(String::strip).toList();
    }

    private List<String> known(String option, List<String> names) {
        for (String name : names) {
            if (!columns.contains(name)) {
                throw wrong(
                        option,
                        "there is no column '" + name + "'",
                        NearestName.hint(name, columns, "Name a column of the table."));
            }
        }
        return names;
    }

    private Template template(String option, String otherwise) {
        Template template = new Template(options.getOrDefault(option, otherwise));
        if (options.containsKey(option)) {
            if (template.hasOpenPlace()) {
                throw wrong(option, "a '{{' is not closed", "A value is written as {{column}}.");
            }
            known(option, template.columns());
        }
        return template;
    }

    private long millis(String option, String otherwise) {
        return Spans.millis(options.getOrDefault(option, otherwise), place(option));
    }

    private String place(String option) {
        return "Option '" + option + "' of table " + table.name();
    }

    private MillraceException wrong(String option, String what, String hint) {
        return new MillraceException(ErrorCode.OPTION, place(option) + ": " + what, hint, null);
    }

    TableDescriptor table() {
        return table;
    }

    Policy policy() {
        return policy;
    }

    /** A problem that gets another severity or group is another problem: people have to hear of it. */
    Problem problem(byte[] json) {
        return problem(json, null);
    }

    /** @param opaqueKey tells rows apart where the table's key is hidden and the option {@code alert.key} does not replace it */
    Problem problem(byte[] json, @Nullable String opaqueKey) {
        JsonNode row = ExactJson.tree(json);
        String level = cut(severity.fill(row), 40);
        Map<String, String> labels = values(key, row);
        Map<String, String> group = values(groupBy, row);
        labels.putAll(group);
        String fingerprint = Problem.hash(
                opaqueKey == null || options.containsKey("alert.key")
                        ? List.of(level, new TreeMap<>(labels))
                        : List.of(level, new TreeMap<>(labels), opaqueKey));
        labels.replaceAll((name, value) -> cut(value, LINE_CHARACTERS));
        group.replaceAll((name, value) -> cut(value, LINE_CHARACTERS));
        String heading = cut(title.fill(row), LINE_CHARACTERS);
        return new Problem(
                fingerprint,
                level.isBlank() ? "warning" : level,
                heading.isBlank() ? table.name() : heading,
                cut(text.fill(row), TEXT_CHARACTERS),
                labels,
                group,
                json.length > ROW_BYTES ? ExactJson.MAPPER.nullNode() : row,
                1);
    }

    private static Map<String, String> values(List<String> names, JsonNode row) {
        Map<String, String> values = new LinkedHashMap<>();
        names.forEach(name -> values.put(name, ExactJson.text(row.path(name))));
        return values;
    }

    private static String cut(String whole, int most) {
        return whole.length() <= most ? whole : whole.substring(0, whole.offsetByCodePoints(most, -1)) + "…";
    }
}
