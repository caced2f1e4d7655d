package io.millrace.connect.format.csv;

import io.millrace.connect.format.DateOrder;
import io.millrace.connect.format.TextColumn;
import io.millrace.connect.format.TextKinds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * How a file writes numbers, dates and nothing. A column whose values could mean different things, such as {@code 01/02/2026},
 * goes by those that can mean one thing only; if there are none, it stays text.
 */
record CsvValues(int numbers, DateOrder order, @Nullable String nothing, CsvOptions given) {
    private static final Map<Integer, NumberMarks> STYLES = new LinkedHashMap<>();

    static {
        STYLES.put(TextKinds.POINT, NumberMarks.PLAIN);
        STYLES.put(TextKinds.COMMA, new NumberMarks(',', NumberMarks.NONE));
        STYLES.put(TextKinds.POINT_AND_COMMAS, new NumberMarks('.', ','));
        STYLES.put(TextKinds.COMMA_AND_POINTS, new NumberMarks(',', '.'));
        STYLES.put(TextKinds.COMMA_AND_SPACES, new NumberMarks(',', ' '));
        STYLES.put(TextKinds.POINT_AND_APOSTROPHES, new NumberMarks('.', '\''));
    }

    /** @param options with the delimiter that was found */
    static CsvValues of(List<TextColumn> columns, CsvOptions options, CsvOptions given) {
        int numbers = given.numbers().isPlain() ? numbers(columns, options.delimiter() == ';') : style(given.numbers());
        DateOrder order = given.dates() == DateOrder.UNKNOWN ? order(columns) : given.dates();
        CsvValues values = new CsvValues(numbers, order, null, given);
        return new CsvValues(numbers, order, given.nullLiteral() == null ? values.nothing(columns) : null, given);
    }

    private static int style(NumberMarks marks) {
        return STYLES.entrySet().stream()
                .filter(style -> style.getValue().equals(marks))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(marks.decimal() == ',' ? TextKinds.COMMA : TextKinds.POINT);
    }

    /** The style of most columns; none (0) if no column says whether a comma begins a fraction. */
    private static int numbers(List<TextColumn> columns, boolean isSemicolon) {
        List<Integer> fractions = new ArrayList<>();
        int points = 0;
        int commas = 0;
        for (TextColumn column : columns) {
            int kinds = column.kinds();
            if ((kinds & TextKinds.NUMBERS) != 0 && (kinds & TextKinds.WHOLE) == 0) {
                fractions.add(kinds);
                points += (kinds & TextKinds.COMMA_STYLES) == 0 ? 1 : 0;
                commas += (kinds & TextKinds.POINT_STYLES) == 0 ? 1 : 0;
            }
        }
        if (points == 0 && commas == 0) {
            // Where fields are not separated by commas, it is because numbers have them.
            boolean isPlain = !isSemicolon && fractions.stream().allMatch(kinds -> (kinds & TextKinds.POINT) != 0);
            return isPlain || fractions.isEmpty() ? TextKinds.POINT : 0;
        }
        int possible = points >= commas ? TextKinds.POINT_STYLES : TextKinds.COMMA_STYLES;
        return STYLES.keySet().stream()
                .filter(style -> (style & possible) != 0)
                .max(Comparator.<Integer>comparingLong(style -> fractions.stream()
                                .filter(kinds -> (kinds & style) != 0)
                                .count())
                        .thenComparing(Comparator.reverseOrder()))
                .orElse(TextKinds.POINT);
    }

    private static DateOrder order(List<TextColumn> columns) {
        int dayFirst = 0;
        int monthFirst = 0;
        for (TextColumn column : columns) {
            boolean isDayFirst = isDate(column, DateOrder.DMY);
            boolean isMonthFirst = isDate(column, DateOrder.MDY);
            dayFirst += isDayFirst && !isMonthFirst ? 1 : 0;
            monthFirst += isMonthFirst && !isDayFirst ? 1 : 0;
        }
        return dayFirst == 0 && monthFirst == 0
                ? DateOrder.UNKNOWN
                : dayFirst >= monthFirst ? DateOrder.DMY : DateOrder.MDY;
    }

    private static boolean isDate(TextColumn column, DateOrder order) {
        int any = TextKinds.DATE | TextKinds.TIMESTAMP | TextKinds.INSTANT;
        return (column.kinds() & TextKinds.in(order, any)) != 0;
    }

    /** The word for nothing that most columns of numbers and times have. */
    private @Nullable String nothing(List<TextColumn> columns) {
        Map<String, Integer> counts = new HashMap<>();
        for (TextColumn column : columns) {
            if (!isText(column.type(numbers, order))) {
                column.nothing().forEach((word, count) -> counts.merge(word, count, Integer::sum));
            }
        }
        return counts.entrySet().stream()
                .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    private static boolean isText(LogicalType type) {
        return type.is(LogicalTypeRoot.VARCHAR);
    }

    LogicalType type(TextColumn column) {
        String word = given.nullLiteral() == null ? nothing : given.nullLiteral();
        boolean isKnown = column.nothing().keySet().stream().allMatch(other -> other.equals(word));
        return isKnown ? column.type(numbers, order) : VarCharType.STRING_TYPE;
    }

    /** The options by which a table reads these values. */
    Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>();
        NumberMarks marks = STYLES.getOrDefault(numbers, NumberMarks.PLAIN);
        if (marks.decimal() == ',') {
            options.put("csv.decimal-separator", ",");
        }
        if (marks.thousands() != NumberMarks.NONE) {
            options.put("csv.thousands-separator", String.valueOf(marks.thousands()));
        }
        if (order != DateOrder.UNKNOWN) {
            options.put("csv.date-order", order.name());
        }
        if (nothing != null) {
            options.put("csv.null-literal", nothing);
        }
        return options;
    }

    List<String> findings() {
        List<String> findings = new ArrayList<>();
        NumberMarks marks = STYLES.getOrDefault(numbers, NumberMarks.PLAIN);
        if (!marks.isPlain()) {
            findings.add("numbers like 1" + (marks.thousands() == NumberMarks.NONE ? "" : marks.thousands()) + "234"
                    + marks.decimal() + "5");
        }
        if (order != DateOrder.UNKNOWN) {
            findings.add("dates like " + (order == DateOrder.DMY ? "31/12/2024" : "12/31/2024"));
        }
        if (nothing != null) {
            findings.add("'" + nothing + "' for NULL");
        }
        return findings;
    }

    /** Why a column is text although its values look like something else. */
    Optional<String> doubt(String name, TextColumn column) {
        TextColumn.Example first = column.first();
        if (first == null || !isText(type(column))) {
            return Optional.empty();
        }
        String at = "line " + first.line() + ", column '" + name + "': '" + first.text() + "' ";
        if (order == DateOrder.UNKNOWN && isDate(column, DateOrder.DMY)) {
            return Optional.of(at + "may begin with the day or the month; set 'csv.date-order' to 'DMY' or 'MDY'");
        } else if (numbers == 0 && (column.kinds() & TextKinds.NUMBERS) != 0) {
            return Optional.of(at + "may be in thousands or a fraction; set 'csv.decimal-separator' to '.' or ','"
                    + " (with 'csv.thousands-separator')");
        }
        TextColumn.Example outlier = column.outlier();
        return Optional.ofNullable(outlier)
                .map(odd -> "line " + odd.line() + ", column '" + name + "': '" + odd.text()
                        + "' makes it text, and other values are not; a declared table (SHOW CREATE TABLE) may have"
                        + " another type and leaves such lines out");
    }

    /** What keeps a column from being of another type than text. */
    Optional<String> misfit(String name, TextColumn column) {
        TextColumn.Example misfit = column.misfit();
        return misfit == null || column.outlier() != null
                ? Optional.empty()
                : Optional.of("'" + name + "' is text because of '" + misfit.text() + "' in line " + misfit.line());
    }
}
