package io.millrace.sql.duck;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a template of PostgreSQL's {@code to_char} into a format of {@code strftime}; what has no equal there is refused. */
final class TimeTemplate {
    /** Every field that PostgreSQL knows, so that none is taken for plain text. The longer of two comes first. */
    private static final String FIELDS =
            "HH24|HH12|HH|MI|SSSSS?|SS|MS|US|FF[1-6]|[AP]M|[AP]\\.M\\.|Y,YYY|Y{1,4}|IDDD|ID|IW|IY{0,3}"
                    + "|BC|AD|B\\.C\\.|A\\.D\\.|MONTH|MON|MM|DAY|DY|D{1,3}|WW?|CC|J|Q|RM|TZ[HM]?|OF|FX";

    private static final Pattern PART = Pattern.compile(
            "\"((?:[^\"\\\\]++|\\\\.?)*+)\"?|\\\\\"|((?:FM|fm|TM|tm)?(?:Month|Mon|Day|Dy|" + FIELDS + "|"
                    + FIELDS.toLowerCase(Locale.ROOT) + ")(?:TH|th|SP)?|FM|fm|TM|tm)|%",
            Pattern.DOTALL);

    private static final Map<String, String> NUMBERS = pairs(
            "YYYY %Y YY %y IYYY %G MM %m DD %d DDD %j IW %V ID %u HH24 %H HH12 %I HH %I MI %M SS %S"
                    + " MS %g US %f FF3 %g FF6 %f OF %z FMMM %-m FMDD %-d FMDDD %-j FMHH24 %-H FMHH12 %-I FMHH %-I FMMI %-M FMSS %-S");

    /** Their case is that of the result. */
    private static final Map<String, String> WORDS =
            pairs("Mon %b FMMon %b FMMonth %B Dy %a FMDy %a FMDay %A AM %p PM %p");

    private TimeTemplate() {}

    private static Map<String, String> pairs(String text) {
        String[] words = text.split(" ");
        Map<String, String> pairs = new LinkedHashMap<>();
        for (int i = 0; i < words.length; i += 2) {
            pairs.put(words[i], words[i + 1]);
        }
        return pairs;
    }

    static String format(String function, Token template) {
        if (template.kind() != Token.Kind.STRING || template.text().matches("(?i)(FM)?[ $SL]*[09.].*")) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    function + " takes a template for dates and timestamps, in single quotes",
                    "For numbers, write format('{:,.2f}', amount).",
                    template.offset());
        }
        return PART.matcher(template.text())
                .replaceAll(part -> Matcher.quoteReplacement(translated(part, function, template)));
    }

    private static String translated(MatchResult part, String function, Token template) {
        String quoted = part.group(1);
        String field = part.group(2);
        if (field == null) {
            return (quoted == null ? part.group() : quoted)
                    .replaceAll("(?s)\\\\(.)", "$1")
                    .replace("%", "%%");
        }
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
