package io.millrace.sql.duck;

import io.millrace.plan.postgres.TimeTemplate;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Turns a template of PostgreSQL's {@code to_char} into a format of {@code strftime}; what has no equal there is refused. */
final class StrftimeFormat {

    private static final Map<String, String> NUMBERS = pairs(
            "YYYY %Y YY %y IYYY %G MM %m DD %d DDD %j IW %V ID %u HH24 %H HH12 %I HH %I MI %M SS %S"
                    + " MS %g US %f FF3 %g FF6 %f OF %z FMMM %-m FMDD %-d FMDDD %-j FMHH24 %-H FMHH12 %-I FMHH %-I FMMI %-M FMSS %-S");

    /** Their case is that of the result. */
    private static final Map<String, String> WORDS =
            pairs("Mon %b FMMon %b FMMonth %B Dy %a FMDy %a FMDay %A AM %p PM %p");

    private StrftimeFormat() {}

    private static Map<String, String> pairs(String text) {
        String[] words = text.split(" ");
        Map<String, String> pairs = new LinkedHashMap<>();
        for (int i = 0; i < words.length; i += 2) {
            pairs.put(words[i], words[i + 1]);
        }
        return pairs;
    }

    static String of(String function, Token template) {
        if (template.kind() != Token.Kind.STRING || template.text().matches("(?i)(FM)?[ $SL]*[09.].*")) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    function + " takes a template for dates and timestamps, in single quotes",
                    "For numbers, write format('{:,.2f}', amount).",
                    template.offset());
        }
        try {
            return TimeTemplate.of(template.text())
                    .translated(text -> text.replace("%", "%%"), field -> translated(field, function, template));
        } catch (IllegalArgumentException e) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, function + ": " + e.getMessage(), null, template.offset());
        }
    }

    private static String translated(String field, String function, Token template) {
        String format = WORDS.getOrDefault(field, NUMBERS.get(field.toUpperCase(Locale.ROOT)));
        if (format == null) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    function + " does not support \"" + field + "\"",
                    "It has " + String.join(", ", NUMBERS.keySet()) + ", " + String.join(", ", WORDS.keySet())
                            + ". Plain text goes in double quotes.",
                    template.offset());
        }
        return format;
    }
}
