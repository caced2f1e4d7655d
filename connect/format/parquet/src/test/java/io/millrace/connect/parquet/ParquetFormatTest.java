package io.millrace.connect.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.FoundTable;
import io.millrace.connect.format.MalformedFileException;
import io.millrace.connect.format.RowFile;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRows;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of DuckDB are read here, and what is written here DuckDB reads. */
class ParquetFormatTest {
    private static final String VALUES = """
            SELECT * FROM (VALUES
              (1::TINYINT, 2::SMALLINT, 3, 4::BIGINT, 1.5::FLOAT, 0.1::DOUBLE, TRUE, 'Zoë', '\\x00\\xFF'::BLOB,
               12.34::DECIMAL(6,2), -12345678901234.5::DECIMAL(16,1), 1234567890123456789012.5::DECIMAL(30,1),
               DATE '2024-02-29', TIME '10:30:15', TIMESTAMP '2024-02-29 10:30:15.123456',
               TIMESTAMPTZ '2024-02-29 10:30:15.5+02', [1, NULL, 3], {'x': 1, 'y': [{'z': 'a'}]}, map {'k': 0.5::DOUBLE}),
              (NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
              (-1, -2, -3, -4, -1.5, 'NaN'::DOUBLE, FALSE, '', ''::BLOB, -0.01, 0, -1, DATE '1969-12-31', TIME '00:00:00',
               TIMESTAMP '1969-12-31 23:59:59.999999', TIMESTAMPTZ '1969-12-31 23:59:59.999999+00', [], {'x': NULL, 'y': []}, map {}))
            AS t(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s)""";

    private static final List<String> TYPES = List.of(
            "TINYINT",
            "SMALLINT",
            "INT",
            "BIGINT",
            "FLOAT",
            "DOUBLE",
            "BOOLEAN",
            "STRING",
            "BYTES",
            "DECIMAL(6, 2)",
            "DECIMAL(16, 1)",
            "DECIMAL(30, 1)",
            "DATE",
            "TIME(3)",
            "TIMESTAMP(6)",
            "TIMESTAMP_LTZ(6)",
            "ARRAY<INT>",
            "ROW<`x` INT, `y` ARRAY<ROW<`z` STRING>>>",
            "MAP<STRING, DOUBLE>");

    @TempDir
    private Path folder;

    private static List<String> duckdb(String... statements) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
                Statement statement = connection.createStatement()) {
            statement.execute("SET TimeZone = 'UTC'");
            for (String sql : statements) {
                if (statement.execute(sql)) {
                    ResultSet result = statement.getResultSet();
                    while (result.next()) {
                        StringBuilder row = new StringBuilder();
                        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                            row.append(i == 1 ? "" : "|").append(result.getString(i));
                        }
                        rows.add(row.toString());
                    }
                }
            }
        }
        return rows;
    }

    private static TableOptions options(Map<String, String> options) {
        return new TableOptions(new TableDefinition("t", "t", RowType.of(), List.of(), List.of(), options))
                .under("parquet.");
    }

    private static RowType typeOf(FoundTable found) {
        return new RowType(found.columns().stream()
                .map(column -> new RowType.RowField(column.name(), column.type()))
                .toList());
    }

    private static FoundTable find(Path file) {
        return new ParquetFormat().find(options(Map.of()), List.of(new FileSample(file, new byte[0], false)));
    }

    private static Batch read(Path file, RowType type) throws Exception {
        BatchBuilder rows = new BatchBuilder(type);
        try (RowFile open = new ParquetFormat()
                .files(options(Map.of()), DecoderRequest.all(type))
                .open(file)) {
            while (open.hasNext()) {
                open.append(rows);
                rows.endRow(Batch.INSERT);
            }
        }
        return rows.build();
    }

    private static void write(Batch batch, RowType type, Path file, Map<String, String> given) throws Exception {
        ParquetFormat format = new ParquetFormat();
        Encoder encoder =
                format.fileEncoders(options(given), EncoderRequest.all(type)).get();
        ByteSink lines = new ByteSink();
        for (int row = 0; row < batch.size(); row++) {
            encoder.encode(batch, row, lines);
            lines.put((byte) '\n');
        }
        Path log = file.resolveSibling("lines");
        Files.write(log, lines.toByteArray());
        format.fileFinisher(options(given), EncoderRequest.all(type)).finish(log, file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SNAPPY", "ZSTD", "GZIP", "LZ4_RAW", "UNCOMPRESSED"})
    void everyTypeThereAndBack(String codec) throws Exception {
        Path theirs = folder.resolve("theirs.parquet");
        duckdb("COPY (" + VALUES + ") TO '" + theirs + "' (FORMAT parquet, CODEC '" + codec + "')");

        FoundTable found = find(theirs);
        assertThat(found.columns())
                .extracting(column -> column.type().asSummaryString())
                .containsExactlyElementsOf(TYPES);
        Path ours = folder.resolve("ours.parquet");
        RowType type = typeOf(found);
        write(read(theirs, type), type, ours, Map.of("parquet.compression", codec));

        assertThat(typeOf(find(ours))).isEqualTo(type);
        assertThat(duckdb("SELECT * FROM '" + ours + "'"))
                .isEqualTo(duckdb("SELECT * FROM '" + theirs + "'"))
                .hasSize(3);
        assertThat(duckdb("SELECT DISTINCT compression FROM parquet_metadata('" + ours + "')"))
                .containsExactly(codec);
    }

    /** Several row groups, of which only some columns are read, and one that the file does not have. */
    @Test
    void columnsByName() throws Exception {
        Path file = folder.resolve("a.parquet");
        duckdb("COPY (SELECT range AS id, 'n' || range AS \"Name\" FROM range(10000)) TO '" + file
                + "' (FORMAT parquet, ROW_GROUP_SIZE 2048)");
        RowType type = RowType.of(
                new LogicalType[] {VarCharType.STRING_TYPE, VarCharType.STRING_TYPE, new IntType()},
                new String[] {"name", "since", "id"});

        Batch rows = read(file, type);

        assertThat(rows.size()).isEqualTo(10_000);
        assertThat(IntStream.of(0, 2_048, 9_999).mapToObj(row -> {
                    BatchRow at = new BatchRow(rows).at(row);
                    return at.getString(0) + " " + at.isNullAt(1) + " " + at.getInt(2);
                }))
                .containsExactly("n0 true 0", "n2048 true 2048", "n9999 true 9999");
    }

    @Test
    void valuesThatDoNotFit() throws Exception {
        Path file = folder.resolve("a.parquet");
        duckdb("COPY (SELECT * FROM (VALUES (3000000000, 'x'), (5, 'y')) t(id, name)) TO '" + file + "'");
        RowType type = RowType.of(new LogicalType[] {new IntType()}, new String[] {"id"});
        BatchBuilder rows = new BatchBuilder(type);

        try (RowFile open = new ParquetFormat()
                .files(options(Map.of()), DecoderRequest.all(type))
                .open(file)) {
            assertThat(open.hasNext()).isTrue();
            assertThatThrownBy(() -> open.append(rows))
                    .isInstanceOf(DecodeException.class)
                    .hasMessage("'id' is not a valid INT: '3000000000' (out of range)");
            assertThat(open.hasNext()).isTrue();
            open.append(rows);
            rows.endRow(Batch.INSERT);
        }
        assertThat(new BatchRow(rows.build()).at(0).getInt(0)).isEqualTo(5);
        RowType other = RowType.of(new LogicalType[] {RowType.of(new IntType())}, new String[] {"id"});
        assertThatThrownBy(() -> read(file, other))
                .isInstanceOf(MillraceException.class)
                .hasMessageStartingWith("column holds BIGINT in the file, and is declared as ROW");
    }

    /** As Flink gives rows to write. */
    @Test
    void rowsOfFlink() throws Exception {
        Path theirs = folder.resolve("theirs.parquet");
        duckdb("COPY (SELECT [['a'], []] AS l, map {1: {'x': 2}} AS m) TO '" + theirs + "'");
        RowType type = typeOf(find(theirs));
        Path ours = folder.resolve("ours.parquet");
        ParquetOutput output = new ParquetOutput(
                new org.apache.parquet.io.LocalOutputFile(ours),
                type,
                org.apache.parquet.hadoop.metadata.CompressionCodecName.ZSTD);
        output.write(GenericRowData.of(
                new GenericArrayData(new Object[] {
                    new GenericArrayData(new Object[] {StringData.fromString("a")}), new GenericArrayData(new Object[0])
                }),
                new GenericMapData(Map.of(1, GenericRowData.of(2)))));
        output.finish();

        assertThat(duckdb("SELECT * FROM '" + ours + "'")).isEqualTo(duckdb("SELECT * FROM '" + theirs + "'"));
    }

    @Test
    void refusesWhatItDoesNotDo() {
        assertThatThrownBy(() -> new ParquetFormat()
                        .files(options(Map.of("parquet.compression", "LZO")), DecoderRequest.all(RowType.of())))
                .hasMessageStartingWith("compression of format 'parquet' is 'LZO'");
        assertThatThrownBy(() -> new ParquetFormat().decoders(options(Map.of()), DecoderRequest.all(RowType.of())))
                .hasMessageStartingWith("format 'parquet' is a file format");
    }

    @Test
    void nestedNamesMatchInAnyCaseAndNaNIsNoDecimal() throws Exception {
        Path file = folder.resolve("odd.parquet");
        duckdb("COPY (SELECT {'zipCode': 7} AS shipTo, 'NaN'::DOUBLE AS n) TO '" + file + "'");

        assertThat(new BatchRow(read(file, TestRows.rowType("shipto ROW<zipcode INT>")))
                        .at(0)
                        .getRow(0, 1)
                        .getInt(0))
                .isEqualTo(7);
        assertThatThrownBy(() -> read(file, TestRows.rowType("n DECIMAL(10, 2)")))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("NaN");
    }

    @Test
    void aFileWithoutItsEndIsMalformed() throws Exception {
        Path file = Files.writeString(folder.resolve("cut.parquet"), "PAR1 and some of its rows");
        assertThatThrownBy(() -> read(file, TestRows.rowType("n INT"))).isInstanceOf(MalformedFileException.class);
    }

    @Test
    void aTimeThatDoesNotFitNanosecondsIsRefusedAsARow() {
        RowType type = TestRows.rowType("ends ROW<at_most TIMESTAMP(9)>");
        BatchBuilder rows = new BatchBuilder(type);
        rows.append(GenericRowData.of(
                GenericRowData.of(TimestampData.fromLocalDateTime(LocalDateTime.of(9999, 12, 31, 0, 0)))));
        Encoder encoder = new ParquetFormat()
                .fileEncoders(options(Map.of()), EncoderRequest.all(type))
                .get();

        assertThatThrownBy(() -> encoder.encode(rows.build(), 0, new ByteSink()))
                .hasMessageContaining("'ends' is outside the years 1677 to 2262");
    }
}
