package io.millrace.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A secondary index of a served table, as its option {@code indexes} declares it: {@code country; revenue DESC, name}. */
public record ServedIndex(List<Term> terms) {
    public static final String OPTION = "indexes";

    private static final Pattern TERM =
            Pattern.compile("(?i)\\s*(?:`((?:[^`]|``)++)`|([^\\s,;`]++))(?:\\s+(ASC|DESC))?\\s*([,;]|$)");

    /** One column of an index. */
    public record Term(String column, boolean descending) {}

    public ServedIndex {
        terms = List.copyOf(terms);
    }

    /**
     * Reads the option. Semicolons separate indexes, and commas their columns.
     *
     * @param columns the names of the table's columns
     * @throws MillraceException if it is malformed, or names no visible column
     */
    public static List<ServedIndex> parse(String option, String table, List<String> columns) {
        List<String> visible = columns.stream()
                .filter(column -> !ServedFormat.isHidden(column))
                .toList();
        List<ServedIndex> indexes = new ArrayList<>();
        List<Term> terms = new ArrayList<>();
        Matcher term = TERM.matcher(option);
        for (int at = 0; !terms.isEmpty() || !option.substring(at).isBlank(); at = term.end()) {
            if (!term.region(at, option.length()).lookingAt()) {
                throw wrong(
                        table,
                        "expected a column, optionally with ASC or DESC, at '"
                                + option.substring(at).strip() + "'",
                        "Write for example 'indexes' = 'country; revenue DESC, name'.");
            }
            String name = term.group(1) != null ? term.group(1).replace("``", "`") : term.group(2);
            if (!visible.contains(name)) {
                throw wrong(
                        table,
                        "there is no column '" + name + "'",
                        NearestName.hint(name, visible, "Name a column of the table."));
            }
            if (terms.stream().anyMatch(earlier -> earlier.column().equals(name))) {
                throw wrong(
                        table, "an index has the column '" + name + "' twice", "Separate indexes with a semicolon.");
            }
            terms.add(new Term(name, "DESC".equalsIgnoreCase(term.group(3))));
            if (!term.group(4).equals(",")) {
                indexes.add(new ServedIndex(terms));
                terms.clear();
            }
        }
        return indexes.stream().distinct().toList();
    }

    private static MillraceException wrong(String table, String what, String hint) {
        return new MillraceException(
                ErrorCode.OPTION, "Option '" + OPTION + "' of table " + table + ": " + what, hint, null);
    }

    /** The option that {@link #parse} reads as these indexes. */
    public static String option(List<ServedIndex> indexes) {
        return indexes.stream()
                .map(index -> index.terms().stream()
                        .map(term -> "`" + term.column().replace("`", "``") + "`" + (term.descending() ? " DESC" : ""))
                        .collect(Collectors.joining(", ")))
                .collect(Collectors.joining("; "));
    }
}
