package io.millrace.app.sql;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.commons.text.StringEscapeUtils;

/** Lines of comma-separated values (RFC 4180). */
final class Csv {
    private Csv() {}

    /** One line without its break; a cell in quotes where it holds a comma, a quote or a line break. */
    static String line(List<String> cells) {
        return cells.stream().map(StringEscapeUtils::escapeCsv).collect(Collectors.joining(","));
    }
}
