package io.millrace.app.manual;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Evaluates the examples in the tables of Flink's functions and types, many in one query. */
final class ExpressionTables {
    private static final Pattern FUNCTION = Pattern.compile("(?m)^\\| `(.+?)` \\| (`.*?`|varies) \\| .* \\|$");
    private static final Pattern TYPE = Pattern.compile("(?m)^\\| `(.+?)` \\| `(.+?)` \\| .* \\|$");
    private static final String AGGREGATED = " FROM (VALUES (1, 'a'), (2, 'b'), (6, 'b')) AS t (x, s)";

    private final Session session;

    ExpressionTables(Session session) {
        this.session = session;
    }

    /** Does nothing for other pages. */
    void check(Page page) throws IOException {
        if (page.isInFlink()) {
            types(page);
            functions(page);
        }
    }

    private void functions(Page page) throws IOException {
        int aggregates = page.text().indexOf("## Aggregate functions");
        List<MatchResult> rows =
                rows(FUNCTION, page, "## Functions", page.text().length());
        List<String> examples =
                rows.stream().map(row -> row.group(1).replace("\\|", "|")).toList();
        int scalars =
                (int) rows.stream().filter(row -> row.start() < aggregates).count();
        List<String> results = new ArrayList<>(evaluate(examples.subList(0, scalars), ""));
        results.addAll(evaluate(examples.subList(scalars, rows.size()), AGGREGATED));

        StringBuilder updated = new StringBuilder(page.text());
        List<String> wrong = new ArrayList<>();
        for (int i = rows.size() - 1; i >= 0; i--) {
            MatchResult row = rows.get(i);
            String result = "`" + (results.get(i).isEmpty() ? "NULL" : results.get(i)) + "`";
            if (!row.group(2).equals("varies") && !row.group(2).equals(result)) {
                wrong.add(examples.get(i) + " is " + result);
                updated.replace(row.start(2), row.end(2), result);
            }
        }
        if (Page.UPDATES) {
            Files.writeString(page.file(), updated);
        } else if (!wrong.isEmpty()) {
            throw new AssertionError(String.join("\n", wrong));
        }
    }

    private void types(Page page) throws IOException {
        List<MatchResult> rows = rows(TYPE, page, "## Data types", page.text().indexOf("\n## Functions"));
        List<String> types = evaluate(
                rows.stream().map(row -> "TYPEOF(" + row.group(2) + ")").toList(), "");
        for (int i = 0; i < rows.size(); i++) {
            String type = types.get(i).replace(" NOT NULL", "").replace("`", "");
            if (!type.equals(rows.get(i).group(1))) {
                throw new AssertionError(rows.get(i).group(2) + " has the type " + type);
            }
        }
    }

    /** The rows of the tables from a heading up to an offset. */
    private static List<MatchResult> rows(Pattern row, Page page, String heading, int end) {
        return row.matcher(page.text())
                .region(page.text().indexOf("\n" + heading), end)
                .results()
                .toList();
    }

    private List<String> evaluate(List<String> expressions, String from) throws IOException {
        String query = IntStream.range(0, expressions.size())
                .mapToObj(i -> "(" + expressions.get(i) + ") AS c" + i)
                .collect(Collectors.joining(",\n", "SELECT ", from));
        Session.Result result = session.millrace("sql", "--local", "--format=csv", Page.SET_FLINK + query);
        if (result.exitCode() != 0) {
            throw new AssertionError(result.output());
        }
        // Warnings, such as that for AVG of integers, come before the header.
        String csv = result.output().substring(result.output().indexOf("c0,c1,"));
        try (MappingIterator<List<String>> lines = new CsvMapper()
                .readerForListOf(String.class)
                .with(CsvParser.Feature.WRAP_AS_ARRAY)
                .readValues(csv)) {
            lines.next();
            return lines.next();
        }
    }
}
