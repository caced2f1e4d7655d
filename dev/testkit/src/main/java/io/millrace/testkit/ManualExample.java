package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An example of the manual that is marked with {@code Needs}, which a test points at its own servers. */
public final class ManualExample {
    /** Stands for the tutorial's table, where the tutorial's project does not run. */
    public static final String PAID_ORDERS = """
            CREATE VIEW paid_orders AS SELECT CAST(id AS BIGINT) AS id, CAST(country AS STRING) AS country, CAST(amount AS DECIMAL(10, 2)) AS amount
            FROM (VALUES (1, 'NO', 19.90), (2, 'FI', 5.00)) AS orders (id, country, amount);
            """;

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\n((?:--|#) Needs .*?)^```$");

    /** Other hosts, and default ports of this one: free ports have five digits. */
    private static final Pattern FOREIGN_ADDRESS = Pattern.compile("\\.example\\.(com|org|net)\\b"
            + "|\\b(?!s3:|persistent:)\\w+://(?!(\\w+@)?(localhost|127\\.0\\.0\\.1):)"
            + "|(?<![\\w.-])(host|hostname|properties\\.bootstrap\\.servers)'? = '(?!localhost|127\\.0\\.0\\.1)"
            + "|(localhost|127\\.0\\.0\\.1):\\d{1,4}\\b");

    private final String text;

    public ManualExample(String text) {
        this.text = text;
    }

    /**
     * The only such block of a page.
     *
     * @param page its path in the repository, whose root is two folders above the module of the test
     */
    public static ManualExample read(String page) throws IOException {
        List<String> blocks = blocks(page);
        assertThat(blocks).as("the 'Needs' blocks of %s", page).hasSize(1);
        return new ManualExample(blocks.get(0));
    }

    /** The texts of all such blocks of a page. */
    public static List<String> blocks(String page) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../..", page)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Sets the dialect that the tutorial's project has, for this example only. */
    public ManualExample inPostgres() {
        return new ManualExample("SET 'table.sql-dialect' = 'postgres';\n" + text + "RESET 'table.sql-dialect';\n");
    }

    /** Fails if the example does not have that text. */
    public ManualExample replace(String written, String actual) {
        return replaceAll(Pattern.quote(written), actual);
    }

    /** The same for a regular expression; the replacement is literal. */
    public ManualExample replaceAll(String regex, String actual) {
        assertThat(text).containsPattern(regex);
        return new ManualExample(text.replaceAll(regex, Matcher.quoteReplacement(actual)));
    }

    /** Adds an option to every table. */
    public ManualExample withOption(String name, Object value) {
        return replaceAll("'?connector'? = ", "'" + name + "' = '" + value + "', 'connector' = ");
    }

    /** Fails if an address of the manual has not been replaced. */
    public String text() {
        assertThat(text)
                .as("an example may connect only to servers of its test")
                .doesNotContainPattern(FOREIGN_ADDRESS);
        return text;
    }
}
