package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What files that nobody has described are found to be. */
class FileInferenceTest {
    @TempDir
    private Path folder;

    private DeclaredFile find(String name, String text, String... given) throws IOException {
        return find(name, text.getBytes(StandardCharsets.UTF_8), given);
    }

    private DeclaredFile find(String name, byte[] bytes, String... given) throws IOException {
        Path file = folder.resolve(name);
        Files.write(file, bytes);
        return FileInference.find(file.toString(), given.length == 0 ? Map.of() : Map.of(given[0], given[1]));
    }

    /** Columns with their types, then the options that are not those of every file. */
    private static String words(DeclaredFile file) {
        return file.body()
                .lines()
                .map(line -> line.strip().replaceAll(",$", ""))
                .filter(line -> line.startsWith("`") || (line.startsWith("'") && !isUsual(line)))
                .collect(Collectors.joining(", "));
    }

    private static boolean isUsual(String option) {
        return List.of("'connector'", "'path'", "'format'", "'csv.empty-string-as-null'").stream()
                .anyMatch(option::startsWith);
    }

    @Test
    void writesTheStatement() throws Exception {
        DeclaredFile file = find("flights.2024.csv", "from;to;miles\nHEL;OSL;490,5\nOSL;HEL;490,5\n");

        assertThat(file.name()).isEqualTo("flights");
        assertThat(file.body()).isEqualTo("""
                (
                  `from` STRING,
                  `to` STRING,
                  `miles` DECIMAL(18, 1)
                ) WITH (
                  'connector' = 'filesystem',
                  'path' = '%s',
                  'format' = 'csv',
                  'csv.field-delimiter' = ';',
                  'csv.decimal-separator' = ',',
                  'csv.empty-string-as-null' = 'true'
                )""".formatted(folder.resolve("flights.2024.csv")));
        assertThat(file.findings())
                .isEqualTo("format csv, fields separated by ';', with a header, numbers like 1234,5");
        assertThat(file.doubts()).isEmpty();
    }

    /** Values of a column, separated by bars, below the name {@code v} and beside a text. */
    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            value = {
                "1|-20|3000000000 => BIGINT",
                "1|2.5|-0.25|1.5e-7 => DECIMAL(18, 8)",
                "0.30000000000000004|1 => DECIMAL(38, 17)",
                "2.5|NaN => DOUBLE",
                "2.5|1e+300 => DOUBLE",
                "1|| NULL |3 => BIGINT, 'csv.null-literal' = 'NULL'",
                "true|False => BOOLEAN",
                "2024-01-31|2024-02-01 => DATE",
                "2024-01-31 10:00:00|2024-02-01T10:00:00.25 => TIMESTAMP(3)",
                "2024-01-31 10:00:00.123456 => TIMESTAMP(6)",
                "2024-01-31T10:00:00Z|2024-01-31T10:00:00+02:00 => TIMESTAMP_LTZ(3)",
                "10:30|23:59:59 => TIME(0)",
                "31.12.2024|1.2.2025 => DATE",
                "31.12.2024 10:00|1.2.2025 9:30 => TIMESTAMP(3)",
                "31 Dec 2024 10:00|1 Feb 2025 9:30 => TIMESTAMP(3)",
                "31/12/2024|01/02/2025 => DATE, 'csv.date-order' = 'DMY'",
                "12/31/2024 1:45 PM|01/02/2025 12:05 AM => TIMESTAMP(3), 'csv.date-order' = 'MDY'",
                "12,5|1000,25 => DECIMAL(18, 2), 'csv.decimal-separator' = ','",
                "12,5|1.000,25 => DECIMAL(18, 2), 'csv.decimal-separator' = ',', 'csv.thousands-separator' = '.'",
                "1 000|12 000 000 => BIGINT, 'csv.decimal-separator' = ',', 'csv.thousands-separator' = ' '",
                "1,000.5|12 => DECIMAL(18, 1), 'csv.thousands-separator' = ','",
                "1,000,000|12 => BIGINT, 'csv.thousands-separator' = ','",
                // what would lose something as a number
                "00100|20500 => STRING",
                "+358401234567 => STRING",
                "12345678901234567890 => STRING",
                "12E5|13 => STRING",
                "1|two => STRING",
                "2024-02-30 => STRING",
                "25:10:00|10:00:00 => STRING",
            })
    void typesOfValues(String values, String expected) throws Exception {
        String rows = "\"" + values.strip().replace("|", "\",a\n\"") + "\",a\n";

        assertThat(words(find("a.csv", "v,w\n" + rows)))
                .isEqualTo("`v` " + expected.strip().replaceFirst("^([^']*?)(, '|$)", "$1, `w` STRING$2"));
    }

    /** Nothing is guessed; what decides is named, and then it decides. */
    @Test
    void whatMeansTwoThingsStaysText() throws Exception {
        String dates = "day,n\n01/02/2026,1\n03/04/2026,2\n";
        DeclaredFile day = find("a.csv", dates);
        assertThat(words(day)).isEqualTo("`day` STRING, `n` BIGINT");
        assertThat(day.doubts())
                .containsExactly("line 2, column 'day': '01/02/2026' may begin with the day or the month;"
                        + " set 'csv.date-order' to 'DMY' or 'MDY'");
        assertThat(words(find("a.csv", dates, "csv.date-order", "MDY"))).startsWith("`day` DATE, `n` BIGINT");

        DeclaredFile number = find("b.csv", "v,w\n\"1,250\",a\n\"3,500\",b\n");
        assertThat(words(number)).isEqualTo("`v` STRING, `w` STRING");
        assertThat(number.doubts())
                .singleElement()
                .asString()
                .startsWith("line 2, column 'v': '1,250' may be in thousands or a fraction; set"
                        + " 'csv.decimal-separator' to '.' or ','");
        assertThat(find("c.csv", "v;w\n1.250;a\n").doubts()).hasSize(1);
        assertThat(words(find("c.csv", "v,w\n1.250,a\n"))).startsWith("`v` DECIMAL(18, 3)");

        // Another column says how this file is written.
        assertThat(words(find("d.csv", "v;w\n1.250;0,5\n"))).startsWith("`v` BIGINT, `w` DECIMAL(18, 1)");
    }

    /** A total, a unit, a remark in one cell: the column is text, and what made it so is said. */
    @Test
    void whatMakesAColumnTextIsNamed() throws Exception {
        DeclaredFile total = find("a.csv", "id,amount\n1,2.5\n2,3.5\n3,4.5\nTotal,10.5\n");
        assertThat(words(total)).isEqualTo("`id` STRING, `amount` DECIMAL(18, 1)");
        assertThat(total.doubts())
                .singleElement()
                .asString()
                .startsWith("line 5, column 'id': 'Total' makes it text, and other values are not;");
        assertThat(find("b.csv", "id,amount\n,$\n1,2\n2,3\n3,4\n").doubts())
                .singleElement()
                .asString()
                .startsWith("line 2, column 'amount': '$'");
        assertThat(find("c.csv", "code,n\n10002,1\nA5,2\n10125,1\nB7,2\n10126,3\n")
                        .doubts())
                .isEmpty();
    }

    @Test
    void headers() throws Exception {
        assertThat(words(find("a.csv", "Details,,Values,\nid,name,amount,note\n1,x,2,y\n2,z,3,y\n")))
                .startsWith("`id` BIGINT, `name` STRING, `amount` BIGINT, `note` STRING");
        assertThat(words(find("a.csv", "a,b\n1,x\n"))).isEqualTo("`a` BIGINT, `b` STRING");
        assertThat(words(find("a.csv", "a,b\nx,y\n"))).isEqualTo("`a` STRING, `b` STRING");
        assertThat(words(find("a.csv", "1,x\n2,y\n")))
                .isEqualTo("`column0` BIGINT, `column1` STRING, 'csv.ignore-first-line' = 'false'");
        assertThat(words(find("a.csv", "country,2021,2022,2023\nFinland,1,2,3\n")))
                .isEqualTo("`country` STRING, `2021` BIGINT, `2022` BIGINT, `2023` BIGINT");
        assertThat(words(find(
                        "a.csv", "Sales 2024\n\nOrder ID,  Sold\nat\n".replace("Sold\nat", "Sold at") + "1,x\n2,y\n")))
                .isEqualTo("`Order ID` BIGINT, `Sold at` STRING");
        assertThat(words(find("a.csv", ",n,n\nx,1,2\ny,3,4\n")))
                .isEqualTo("`column0` STRING, `n` BIGINT, `n_1` BIGINT, 'csv.ignore-first-line' = 'true'");
        assertThat(words(find("a.csv", "a,b,\n1,x,\n2,y,\n"))).isEqualTo("`a` BIGINT, `b` STRING");
    }

    @Test
    void delimitersAndQuotes() throws Exception {
        assertThat(words(find("a.tsv", "a\tb\n1\tx, y\n")))
                .isEqualTo("`a` BIGINT, `b` STRING, 'csv.field-delimiter' = '\\t'");
        assertThat(words(find("a.txt", "a|b\n1|x, y\n")))
                .isEqualTo("`a` BIGINT, `b` STRING, 'csv.field-delimiter' = '|'");
        assertThat(words(find("a.csv", "a,b\n1,\"x; y; z\"\n2,\"line\nbreak\"\n")))
                .isEqualTo("`a` BIGINT, `b` STRING");
        assertThat(words(find("a.csv", "a,b\n1,\"x\n2,\"y\n3,z\n")))
                .isEqualTo("`a` BIGINT, `b` STRING, 'csv.disable-quote-character' = 'true'");
    }

    @Test
    void characterSets() throws Exception {
        String text = "städte,n\nKöln,1\nÅbo,2\n";
        assertThatThrownBy(() -> find("a.csv", "id,name\n1,Łódź\n".getBytes(Charset.forName("windows-1250"))))
                .hasMessage("line 2 of the file is not UTF-8 text (path=" + folder.resolve("a.csv") + ")")
                .isInstanceOfSatisfying(
                        MillraceException.class, e -> assertThat(e.hint()).contains("'csv.charset'"));
        assertThatThrownBy(() -> find("a.csv", "a,n\n".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageStartingWith("line 1 of the file is not UTF-8 text");
        assertThat(words(find("a.csv", ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE))))
                .isEqualTo("`städte` STRING, `n` BIGINT");
        assertThat(words(find("a.csv", "\uFEFF" + text))).isEqualTo("`städte` STRING, `n` BIGINT");

        byte[] russian = "город,n\nМосква,1\n".getBytes(Charset.forName("windows-1251"));
        assertThatThrownBy(() -> find("a.csv", russian, "csv.charset", "US-ASCII"))
                .hasMessageStartingWith("line 1 of the file is not US-ASCII text");
        assertThat(words(find("a.csv", russian, "csv.charset", "windows-1251")))
                .isEqualTo("`город` STRING, `n` BIGINT, 'csv.charset' = 'windows-1251'");
    }

    @Test
    void json() throws Exception {
        String lines = """
                {"id": 1, "at": "2024-05-01T09:12:00Z", "zip": "00100", "price": 7, "tags": ["a"], "home": {"city": "Åbo"}, "any": 1}
                {"id": 2, "price": 7.5, "tags": [], "home": null, "any": "x", "day": "2024-05-01", "more": {"n": [{"x": true}]}}
                """;
        String expected =
                "`id` BIGINT, `at` TIMESTAMP_LTZ(3), `zip` STRING, `price` DECIMAL(18, 1), `tags` ARRAY<STRING>,"
                        + " `home` ROW<`city` STRING>, `any` STRING, `day` DATE, `more` ROW<`n` ARRAY<ROW<`x` BOOLEAN>>>";
        assertThat(words(find("a.jsonl", lines))).isEqualTo(expected);
        assertThat(words(find("a.log", "[" + lines.strip().replace("\n", ",\n") + "]")))
                .isEqualTo(expected);
    }

    @Test
    void anIntegerThatADoubleWouldRoundKeepsItsDigits() throws Exception {
        String lines = """
                {"mixed": 9007199254740993, "whole": 9007199254740993, "small": 9007199254740991}
                {"mixed": 0.5, "whole": 1, "small": 0.5}
                """;

        assertThat(words(find("n.json", lines)))
                .isEqualTo("`mixed` DECIMAL(38, 1), `whole` BIGINT, `small` DECIMAL(38, 1)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            BIGINT                 | 2.5                          | DECIMAL(38, 2)
            BIGINT                 | 9223372036854775808          | DECIMAL(38, 0)
            BIGINT                 | 2.0                          | BIGINT
            BIGINT                 | "n/a"                        | BIGINT
            DECIMAL(18, 1)         | 7                            | DECIMAL(18, 1)
            DECIMAL(18, 2)         | 0.125                        | DECIMAL(38, 6)
            DECIMAL(18, 2)         | 1e-300                       | DOUBLE
            TIMESTAMP(3)           | "2024-05-01 09:30:00.250000" | TIMESTAMP(3)
            TIMESTAMP_LTZ(3)       | "2024-05-01T09:30:00.2501Z"  | TIMESTAMP_LTZ(6)
            ARRAY<ROW<`n` BIGINT>> | [{"n": 1}, {"N": 0.5}]       | ARRAY<ROW<`n` DECIMAL(38, 2)>>
            """)
    void aLaterValueWidensItsColumn(String type, String value, String wider) {
        byte[] event = ("{\"v\": " + value + "}").getBytes(StandardCharsets.UTF_8);

        assertThat(FileInference.widenedFor(List.of(event), "  `v` " + type)).isEqualTo("  `v` " + wider);
    }

    @Test
    void manyFiles() throws Exception {
        Files.createDirectories(folder.resolve("2024/old"));
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(folder.resolve("2024/a-1.csv.gz")))) {
            out.write("n,v\n1,2\n".getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(folder.resolve("2024/a-2.csv"), "n,v\n1,2.5\n");
        Files.writeString(folder.resolve("2024/b.csv"), "other\nx\n");
        Files.writeString(folder.resolve("2024/old/a-3.csv"), "n,v\n1,x\n");

        assertThat(words(FileInference.find(folder + "/2024/a-*.csv*", Map.of())))
                .isEqualTo("`n` BIGINT, `v` DECIMAL(18, 1)");
        assertThat(words(FileInference.find(folder + "/**/a-*", Map.of()))).isEqualTo("`n` BIGINT, `v` STRING");
        assertThat(FileInference.find(folder + "/2024/a-*.csv*", Map.of()).name())
                .isEqualTo("a");
    }

    @Test
    void saysWhatIsWrong() throws Exception {
        Files.writeString(folder.resolve("sales.csv"), "a\n");
        assertThatThrownBy(() -> FileInference.find(folder + "/sale.csv", Map.of()))
                .hasMessage("There is no file '" + folder + "/sale.csv'")
                .satisfies(e -> assertThat(((MillraceException) e).hint()).isEqualTo("Did you mean 'sales.csv'?"));
        assertThatThrownBy(() -> find("empty.csv", "")).hasMessageStartingWith("file is empty: it has no columns");
        assertThatThrownBy(() -> find("book.xlsx", "\u00D0\u00CF\u0011\u00E0".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageStartingWith("line 1 of the file is not UTF-8 text");
    }
}
