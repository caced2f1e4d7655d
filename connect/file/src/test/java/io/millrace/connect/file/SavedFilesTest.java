package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.DeadLetter;
import io.millrace.testkit.RecordedSplits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same three harvests, as people and their programs save them. */
class SavedFilesTest {
    private static final RowType TYPE = RowType.of(
            new LogicalType[] {new IntType(), VarCharType.STRING_TYPE, new DecimalType(6, 2)},
            new String[] {"tree_id", "fruit", "kilos"});

    private static final List<String> ROWS = List.of(
            "+I[I'1', B'Äpfel, rot', D'12.50']", "+I[I'2', B'Birnen', D'7.00']", "+I[I'3', B'Quitten', D'0.25']");

    private static final String CSV = "tree_id,fruit,kilos\n1,\"Äpfel, rot\",12.5\n2,Birnen,7\n3,Quitten,0.25\n";

    private static final String JSON = """
            {"tree_id":1,"fruit":"Äpfel, rot","kilos":12.5}
            {"tree_id":2,"fruit":"Birnen","kilos":7}
            {"tree_id":3,"fruit":"Quitten","kilos":0.25}
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tree_id,fruit,kilos\n1,\"Äpfel, rot\",12.5\n2,Birnen,7\n3,Quitten,0.25",
                // no header, and other delimiters
                "1,\"Äpfel, rot\",12.5\n2,Birnen,7\n3,Quitten,0.25\n",
                "1;Äpfel, rot;12.5\n2;Birnen;7\n3;Quitten;0.25\n",
                "1\tÄpfel, rot\t12.5\n2\tBirnen\t7\n3\tQuitten\t0.25\n",
                "tree_id;fruit;kilos\r\n1;Äpfel, rot;12.5\r\n2;Birnen;7\r\n3;Quitten;0.25\r\n",
                "sep=;\ntree_id;fruit;kilos\n1;Äpfel, rot;12.5\n2;Birnen;7\n3;Quitten;0.25\n",
                "tree_id|fruit|kilos\n1|Äpfel, rot|12.5\n2|Birnen|7\n3|Quitten|0.25\n",
                // other lines
                "tree_id,fruit,kilos\r1,\"Äpfel, rot\",12.5\r2,Birnen,7\r3,Quitten,0.25\r",
                "tree_id,fruit,kilos\r\n1,\"Äpfel, rot\",12.5\n2,Birnen,7\r\n3,Quitten,0.25\n",
                "\n\ntree_id,fruit,kilos\n\n1,\"Äpfel, rot\",12.5\n   \n2,Birnen,7\n,,\n3,Quitten,0.25\n,,\n\n",
                // other headers, and columns elsewhere
                "kilos,tree_id,fruit\n12.5,1,\"Äpfel, rot\"\n7,2,Birnen\n0.25,3,Quitten\n",
                "Tree ID,Fruit,KILOS\n1,\"Äpfel, rot\",12.5\n2,Birnen,7\n3,Quitten,0.25\n",
                "\"tree_id\",\"fruit\",\"kilos\"\n\"1\",\"Äpfel, rot\",\"12.5\"\n\"2\",\"Birnen\",\"7\"\n\"3\",\"Quitten\",\"0.25\"\n",
                "tree_id,fruit,picker,kilos\n1,\"Äpfel, rot\",Jo,12.5\n2,Birnen,,7\n3,Quitten,Al,0.25\n",
                "tree_id,fruit,kilos,\n1,\"Äpfel, rot\",12.5,\n2,Birnen,7,\n3,Quitten,0.25,\n",
                "tree_id, fruit, kilos\n1, \"Äpfel, rot\", 12.5\n2, Birnen, 7\n3, Quitten, 0.25\n",
                // numbers as programs write them
                "tree_id,fruit,kilos\n1.0,\"Äpfel, rot\",1.25E1\n2.0,Birnen,7.000\n3.0,Quitten, 0.25\n",
            })
    void csv(String text) throws Exception {
        assertRead("csv", text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"""
                {"tree_id":1,"fruit":"Äpfel, rot","kilos":12.5} {"tree_id":2,"fruit":"Birnen","kilos":7}
                {"tree_id":3,"fruit":"Quitten","kilos":0.25}""", """
                [{"tree_id":1,"fruit":"Äpfel, rot","kilos":12.5},{"tree_id":2,"fruit":"Birnen","kilos":7},\
                {"tree_id":3,"fruit":"Quitten","kilos":0.25}]""", """
                [
                  {
                    "tree_id": 1,
                    "fruit": "Äpfel, rot",
                    "kilos": 12.5
                  },
                  {
                    "tree_id": 2,
                    "fruit": "Birnen",
                    "kilos": 7
                  },
                  { "tree_id": 3, "fruit": "Quitten",
                    "kilos": 0.25 }
                ]
                """, """
                {
                  "tree_id": 1,
                  "fruit": "Äpfel, rot",
                  "kilos": 12.5
                }
                {
                  "tree_id": 2,
                  "fruit": "Birnen",
                  "kilos": 7
                }
                { "tree_id": 3, "fruit": "Quitten",
                  "kilos": 0.25 }
                """, """
                {"tree_id":"1","fruit":"\\u00c4pfel, rot","kilos":"12.5"},\r
                {"kilos":7.0,"fruit":"Birnen","tree_id":2.0},\r
                {"tree_id":3,"fruit":"Quitten","kilos":2.5e-1},\r
                """})
    void json(String text) throws Exception {
        assertRead("json", text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void linesOfSpacesAreNoEvents() throws Exception {
        assertRead("json", JSON.replace("\n", "\n \t\r\n").getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void characterSets() throws Exception {
        Map<String, String> texts = Map.of("csv", CSV, "json", JSON);
        for (Map.Entry<String, String> text : texts.entrySet()) {
            for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
                assertRead(text.getKey(), ("\uFEFF" + text.getValue()).getBytes(Charset.forName(charset)));
            }
            byte[] unmarked = text.getValue().getBytes(StandardCharsets.UTF_16LE);
            assertThat(read(text.getKey(), "a", unmarked, Map.of(text.getKey() + ".charset", "UTF-16LE"))
                            .rows(TYPE))
                    .isEqualTo(ROWS);
        }
        byte[] windows = CSV.getBytes(Charset.forName("windows-1252"));
        RecordedSplits read = read("csv", "a.csv", windows, Map.of());
        assertThat(read.rows(TYPE)).isEqualTo(ROWS.subList(1, 3));
        assertThat(read.deadLetters())
                .extracting(DeadLetter::offset, DeadLetter::reason)
                .isEqualTo(List.of(org.assertj.core.groups.Tuple.tuple(
                        2L, "not UTF-8: byte 0xC4 at byte 3; the option 'csv.charset' sets another encoding")));
        assertThat(read("csv", "a.csv", windows, Map.of("csv.charset", "windows-1252"))
                        .rows(TYPE))
                .isEqualTo(ROWS);
    }

    @Test
    void invalidBytesOfAnotherCharacterSetCostOnlyTheirLine() throws Exception {
        byte[] bytes = CSV.replace("Birnen", "Bir\u0081nen").getBytes(StandardCharsets.ISO_8859_1);

        RecordedSplits read = read("csv", "a.csv", bytes, Map.of("csv.charset", "windows-1252"));

        assertThat(read.rows(TYPE)).containsExactly(ROWS.get(0), ROWS.get(2));
        assertThat(reasons(read))
                .containsExactly(
                        "3 not windows-1252: the line has invalid bytes; the option 'csv.charset' sets another encoding");
    }

    @Test
    void compressedFiles() throws Exception {
        byte[] text = CSV.getBytes(StandardCharsets.UTF_8);
        for (String kind : List.of("gz", "bzip2", "xz", "zstd", "deflate")) {
            String name = "a.csv." + Map.of("bzip2", "bz2", "zstd", "zst").getOrDefault(kind, kind);
            RecordedSplits read = read("csv", name, compressed(kind, text), Map.of());
            assertThat(read.deadLetters()).as(name).isEmpty();
            assertThat(read.rows(TYPE)).as(name).isEqualTo(ROWS);
        }
        // In two parts, as appending to such a file leaves it.
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        parts.write(compressed("gz", CSV.substring(0, 50).getBytes(StandardCharsets.UTF_8)));
        parts.write(compressed("gz", CSV.substring(50).getBytes(StandardCharsets.UTF_8)));
        assertThat(read("csv", "b.csv.gz", parts.toByteArray(), Map.of()).rows(TYPE))
                .isEqualTo(ROWS);
        assertThat(read("csv", "c.zip", zip(text, "fruit.csv"), Map.of()).rows(TYPE))
                .isEqualTo(ROWS);
    }

    @Test
    void anArchiveMustHaveOneFile() {
        assertThatThrownBy(() -> read("csv", "a.zip", zip(new byte[9], "a.csv", "b.csv"), Map.of()))
                .hasMessageStartingWith("the ZIP archive has 2 files instead of one");
    }

    /** What is above a header is no event, and said; a header that lacks a column is not guessed at. */
    @Test
    void linesThatAreNoRows() throws Exception {
        RecordedSplits report = read(
                "csv",
                "a.csv",
                ("Harvest of 2024\n\n" + CSV + "Total,,19.75\n").getBytes(StandardCharsets.UTF_8),
                Map.of());
        assertThat(report.rows(TYPE)).isEqualTo(ROWS);
        assertThat(reasons(report))
                .containsExactly("1 a line above the header", "7 'tree_id' is not a valid INT: 'Total'");

        RecordedSplits lacking =
                read("csv", "a.csv", "fruit,tree_id,weight\nBirnen,2,7\n".getBytes(StandardCharsets.UTF_8), Map.of());
        assertThat(lacking.rows(TYPE)).isEmpty();
        assertThat(reasons(lacking)).containsExactly("2 the header has no column 'kilos': fruit, tree_id, weight");

        RecordedSplits renamed =
                read("csv", "a.csv", "tree_id,fruit,weight\n2,Birnen,7\n".getBytes(StandardCharsets.UTF_8), Map.of());
        assertThat(renamed.rows(TYPE)).isEqualTo(ROWS.subList(1, 2));
        assertThat(reasons(renamed)).containsExactly("1 the header has no column 'kilos': tree_id, fruit, weight");
    }

    @Test
    void namesOfOtherKeyboards() throws Exception {
        RowType type = RowType.of(new LogicalType[] {new IntType(), new IntType()}, new String[] {"größe", "höhe"});
        Path file = Files.writeString(directory.resolve("a.csv"), "Ho\u0308he;Gro\u0308ße\n1;2\n");
        Map<String, String> options = Map.of("connector", "filesystem", "path", file.toString(), "format", "csv");
        RecordedSplits read =
                RecordedSplits.read(new FileConnector().createSource(RecordedSplits.all(type, options)), Map.of());
        assertThat(read.rows(type)).containsExactly("+I[I'2', I'1']");
    }

    @Test
    void anOptionSaysWhetherThereIsAHeader() throws Exception {
        byte[] german = "Baum;Frucht;Gewicht\n2;Birnen;7\n".getBytes(StandardCharsets.UTF_8);
        assertThat(reasons(read("csv", "a.csv", german, Map.of())))
                .containsExactly("1 'tree_id' is not a valid INT: 'Baum'");
        RecordedSplits told = read("csv", "a.csv", german, Map.of("csv.ignore-first-line", "true"));
        assertThat(told.deadLetters()).isEmpty();
        assertThat(told.rows(TYPE)).isEqualTo(ROWS.subList(1, 2));
        RecordedSplits none =
                read("csv", "a.csv", CSV.getBytes(StandardCharsets.UTF_8), Map.of("csv.ignore-first-line", "false"));
        assertThat(reasons(none)).containsExactly("1 'tree_id' is not a valid INT: 'tree_id'");
    }

    /** A quote or a brace that nobody closes costs one event. */
    @Test
    void whatIsOpenDoesNotSwallowTheRest() throws Exception {
        RecordedSplits csv = read(
                "csv",
                "a.csv",
                (CSV + "4,\"Pflaumen,1\n5,Feigen,2\n6,\"Nüsse\",3\n").getBytes(StandardCharsets.UTF_8),
                Map.of());
        assertThat(csv.rows(TYPE)).hasSize(5);
        assertThat(reasons(csv)).containsExactly("5 an unterminated quoted field at byte 2");
        RecordedSplits json = read(
                "json",
                "a.json",
                ("[\n" + JSON.replace("}\n", "},\n").replace("7}", "7") + "]").getBytes(StandardCharsets.UTF_8),
                Map.of());
        assertThat(json.rows(TYPE)).contains(ROWS.get(0));
        assertThat(json.deadLetters()).isNotEmpty();
        RecordedSplits cut =
                read("json", "a.json", ("[" + JSON.replace("}\n", "},\n")).getBytes(StandardCharsets.UTF_8), Map.of());
        assertThat(cut.rows(TYPE)).isEqualTo(ROWS);
        assertThat(reasons(cut)).containsExactly("3 not JSON: the file ends before its array does");
    }

    private static List<String> reasons(RecordedSplits read) {
        return read.deadLetters().stream()
                .map(letter -> letter.offset() + " " + letter.reason())
                .toList();
    }

    private void assertRead(String format, byte[] bytes) throws Exception {
        RecordedSplits read = read(format, "a." + format, bytes, Map.of());
        assertThat(read.deadLetters()).isEmpty();
        assertThat(read.rows(TYPE)).isEqualTo(ROWS);
    }

    private RecordedSplits read(String format, String name, byte[] bytes, Map<String, String> more) throws Exception {
        Path file = Files.write(directory.resolve(name), bytes);
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of("connector", "filesystem", "path", file.toString(), "format", format));
        return RecordedSplits.read(new FileConnector().createSource(RecordedSplits.all(TYPE, options)), Map.of());
    }

    private static byte[] compressed(String kind, byte[] text) throws IOException, CompressorException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        OutputStream out = switch (kind) {
            case "gz" -> new GZIPOutputStream(bytes);
            case "deflate" -> new java.util.zip.DeflaterOutputStream(bytes);
            default -> new CompressorStreamFactory().createCompressorOutputStream(kind, bytes);
        };
        try (out) {
            out.write(text);
        }
        return bytes.toByteArray();
    }

    private static byte[] zip(byte[] text, String... names) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (String name : new ArrayList<>(List.of(names))) {
                out.putNextEntry(new ZipEntry(name));
                out.write(text);
            }
        }
        return bytes.toByteArray();
    }
}
