package io.millrace.app.foreign;

import io.millrace.connect.feed.ForeignAccess.Role;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** The settings of PostgreSQL that change what SQL computes, and of which a project has only the usual value. */
enum SessionSetting {
    DATESTYLE("(?!.*(sql|postgres|german)).+", Uses.TEXT, "date", "timestamp", "timestamptz"),
    INTERVALSTYLE("postgres", Uses.TEXT + "|json", "interval", "time", "timestamp", "timestamptz"),
    BYTEA_OUTPUT("hex", Uses.TEXT + "|json", "bytea"),
    LC_NUMERIC(Uses.ENGLISH, "to_(char|number).*'[^']*([90][DG]|[DG][90])"),
    LC_TIME(Uses.ENGLISH, "to_(char|date|timestamp).*'[^']*TM"),
    STANDARD_CONFORMING_STRINGS(Uses.ON, "\\\\"),
    TRANSFORM_NULL_EQUALS("(?!" + Uses.ON + ").*", "=\\s*null\\b|\\bnull\\s*=");

    private final Pattern usual;
    private final Pattern use;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable set
    private final Set<String> types;

    /** Regular expressions. */
    static final class Uses {
        static final String ON = "on|1|t.*|y.*";
        private static final String ENGLISH = "|c|posix|(c|en_US)\\..*|en_US";

        /** What may convert a value that is not a literal to text. */
        private static final String TEXT = "(?<!')::\\s*(text|char|bpchar|varchar|name)|\\|\\|"
                + "|\\b(cast|text|concat|concat_ws|format|array_to_string|quote_literal|quote_nullable)\\s*\\(";

        private Uses() {}
    }

    /** @param types it matters only for values of these; none for any */
    SessionSetting(String usual, String use, String... types) {
        this.usual = Pattern.compile(usual, Pattern.CASE_INSENSITIVE);
        this.use = Pattern.compile(use, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
        this.types = Set.of(types);
    }

    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** It errs toward true, since it does not know which of the types a conversion in this SQL gets. */
    boolean canChange(String sql, Set<String> presentTypes) {
        return (types.isEmpty() || types.stream().anyMatch(presentTypes::contains))
                && use.matcher(sql).find();
    }

    boolean isUsualFor(Role reader) {
        return usual.matcher(reader.settings().getOrDefault(key(), "")).matches();
    }
}
