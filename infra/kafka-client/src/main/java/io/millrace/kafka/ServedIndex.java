package io.millrace.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A secondary index of a served table, from {@code CREATE INDEX} or from the option {@code indexes}: {@code country; revenue DESC, lower(name)}.
 *
 * @param isOfConstraint whether it exists only because of a unique constraint
 */
public record ServedIndex(String name, List<Term> terms, boolean isOfConstraint) {
    public static final String OPTION = "indexes";

    private static final Pattern TERM =
            Pattern.compile("(?i)\\s*(?:`((?:[^`]|``)++)`|([^\\s,;`]++))(?:\\s+(ASC|DESC))?\\s*([,;]|$)");
    private static final Pattern CALL = Pattern.compile("\\s*\\w*\\(");
    private static final Pattern AFTER_CALL = Pattern.compile("(?i)(?:\\s*(ASC|DESC))?\\s*([,;]|$)");

    /** @param text the name of a column, or an expression in PostgreSQL's dialect */
    public record Term(String text, boolean isExpression, boolean descending) {}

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
        Matcher term;
        for (int at = 0; !terms.isEmpty() || !option.substring(at).isBlank(); at = term.end()) {
            term = TERM.matcher(option).region(at, option.length());
            boolean isColumn = term.lookingAt() && term.group(2) != null && visible.contains(term.group(2));
            int end = isColumn ? -1 : endOfExpression(option, at);
            if (end >= 0) {
                term = AFTER_CALL.matcher(option).region(end, option.length());
            }
            if (!term.lookingAt()) {
                throw wrong(
                        table,
                        "expected a column, optionally with ASC or DESC, at '"
                                + option.substring(at).strip() + "'",
                        "Write for example 'indexes' = 'country; revenue DESC, name'.");
            }
            String name = end >= 0
                    ? option.substring(at, end).strip()
                    : term.group(1) != null ? term.group(1).replace("``", "`") : term.group(2);
            if (end < 0 && !visible.contains(name)) {
                throw wrong(
                        table,
                        "there is no column '" + name + "'",
                        NearestName.hint(name, visible, "Name a column of the table."));
            }
            if (terms.stream().anyMatch(earlier -> earlier.text().equals(name))) {
                throw wrong(
                        table, "an index has the column '" + name + "' twice", "Separate indexes with a semicolon.");
            }
            terms.add(new Term(name, end >= 0, "DESC".equalsIgnoreCase(term.group(term.groupCount() - 1))));
            if (!term.group(term.groupCount()).equals(",")) {
                indexes.add(new ServedIndex(nameOf(table, terms), terms, false));
                terms.clear();
            }
        }
        return indexes.stream().distinct().toList();
    }

    /** The end of the call or the parentheses that begin here; -1 if there are none. */
    private static int endOfExpression(String option, int start) {
        Matcher call = CALL.matcher(option).region(start, option.length());
        char quote = 0;
        int depth = 1;
        for (int at = call.lookingAt() ? call.end() : option.length(); at < option.length(); at++) {
            char next = option.charAt(at);
            if (quote != 0 || next == '\'' || next == '"') {
                quote = quote == 0 ? next : quote == next ? 0 : quote;
            } else if (next == '(') {
                depth++;
            } else if (next == ')' && --depth == 0) {
                return at + 1;
            }
        }
        return -1;
    }

    private static String nameOf(String table, List<Term> terms) {
        return terms.stream()
                .map(term -> term.isExpression ? "expr" : term.text)
                .collect(Collectors.joining("_", table.substring(table.indexOf('.') + 1) + "_", "_idx"));
    }

    private static MillraceException wrong(String table, String what, String hint) {
        return new MillraceException(
                ErrorCode.OPTION, "Option '" + OPTION + "' of table " + table + ": " + what, hint, null);
    }

    /** The option that {@link #parse} reads as these indexes. */
    public static String option(List<ServedIndex> indexes) {
        return indexes.stream()
                .map(index -> index.terms().stream()
                        .map(term -> (term.isExpression()
                                        ? term.text()
                                        : "`" + term.text().replace("`", "``") + "`")
                                + (term.descending() ? " DESC" : ""))
                        .collect(Collectors.joining(", ")))
                .collect(Collectors.joining("; "));
    }
}
