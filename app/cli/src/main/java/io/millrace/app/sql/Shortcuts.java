package io.millrace.app.sql;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What is typed at the prompts of PostgreSQL, SQLite and DuckDB, as statements. */
final class Shortcuts {
    private static final Map<String, String> ALONE = Map.of(
            "\\d", "SHOW TABLES",
            "\\dt", "SHOW TABLES",
            ".tables", "SHOW TABLES",
            "\\dv", "SHOW VIEWS",
            "\\df", "SHOW USER FUNCTIONS");
    private static final Map<String, String> WITH_NAME = Map.of(
            "\\d", "DESCRIBE ",
            "\\d+", "SHOW CREATE TABLE ",
            ".schema", "SHOW CREATE TABLE ");
    private static final Pattern WORDS = Pattern.compile("([\\\\.]\\S+?)(?:\\s+([^\\s;]+))?\\s*;?");

    private Shortcuts() {}

    /** The statement that is meant; empty where what is typed is none of these. */
    static Optional<String> statement(String typed) {
        Matcher words = WORDS.matcher(typed.strip());
        if (!words.matches()) {
            return Optional.empty();
        }
        return words.group(2) == null
                ? Optional.ofNullable(ALONE.get(words.group(1)))
                : Optional.ofNullable(WITH_NAME.get(words.group(1))).map(verb -> verb + words.group(2));
    }
}
