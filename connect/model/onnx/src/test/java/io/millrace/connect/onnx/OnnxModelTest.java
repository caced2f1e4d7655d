package io.millrace.connect.onnx;

import static ai.onnx.proto.OnnxMl.TensorProto.DataType.BOOL;
import static ai.onnx.proto.OnnxMl.TensorProto.DataType.DOUBLE;
import static ai.onnx.proto.OnnxMl.TensorProto.DataType.FLOAT;
import static ai.onnx.proto.OnnxMl.TensorProto.DataType.INT32;
import static ai.onnx.proto.OnnxMl.TensorProto.DataType.INT64;
import static ai.onnx.proto.OnnxMl.TensorProto.DataType.STRING;
import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.ColumnModel;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OnnxModelTest {
    private Path file;

    @BeforeEach
    void name(@TempDir Path folder) {
        file = folder.resolve("model.onnx");
    }

    @Test
    void columnsFillOneInputInTheirOrderAndNullIsNotANumber() throws Exception {
        ModelFile.of("Neg", FLOAT, -1, 4).writeTo(file);
        assertAnswers(
                declare("a DOUBLE, b INT, c BOOLEAN, d DECIMAL(5, 2)", "a FLOAT, b FLOAT, c FLOAT, d DOUBLE"),
                List.of(row(1.5, 2, true, new BigDecimal("0.25")), row(null, null, true, new BigDecimal("8.00"))),
                row(-1.5f, -2f, -1f, -0.25),
                row(null, null, -1f, -8.0));
    }

    @Test
    void severalInputsAndOutputsGoByName() throws Exception {
        new ModelFile()
                .input("a", INT64, -1)
                .input("b", INT64, -1)
                .input("text", STRING, -1, 1)
                .input("odds", FLOAT, -1, 2)
                .output("difference", INT64, "Sub", "a", "b")
                .output("less", BOOL, "Less", "a", "b")
                .output("unread", INT64, "Neg", "a")
                .output("label", STRING, "Identity", "text")
                .labelled("classes", "odds", "no", "yes")
                .writeTo(file);
        assertAnswers(
                declare(
                        "text STRING, b INT, odds ARRAY<FLOAT>, a BIGINT",
                        "label STRING, less BOOLEAN, difference BIGINT, classes MAP<STRING, FLOAT>"),
                List.of(row("Köln 🙂", 1, List.of(0.25f, 0.75f), Long.MAX_VALUE), row("", 5, List.of(1f, 0f), 3L)),
                row("Köln 🙂", false, Long.MAX_VALUE - 1, Map.of("no", 0.25f, "yes", 0.75f)),
                row("", true, -2L, Map.of("no", 1f, "yes", 0f)));
    }

    @Test
    void aModelForOneRowOfAnyLengthIsAskedRowByRow() throws Exception {
        ModelFile.of("Neg", DOUBLE, 1, -1, 2).writeTo(file);
        assertAnswers(
                declare("n INT, rest ARRAY<DOUBLE>", "y ARRAY<DOUBLE>"),
                List.of(row(1, List.of(2.0)), row(3, List.of(4.0, 5.0, 6.0))),
                row(List.of(-1.0, -2.0)),
                row(List.of(-3.0, -4.0, -5.0, -6.0)));
    }

    @Test
    void valuesThatDoNotFitAreRefusedAndNotCutOff() throws Exception {
        ModelFile.of("Neg", INT32, -1, 2).writeTo(file);
        DeclaredModel declared = declare("n BIGINT, rest ARRAY<INT>", "y ARRAY<INT>");
        Map.of(
                        "does not fit INT32",
                        row(1L << 40, List.of(1)),
                        "'n' has a NULL",
                        row(null, List.of(1)),
                        "'rest' is NULL",
                        row(1L, null),
                        "takes 2 values a row, not 3",
                        row(1L, List.of(1, 2)))
                .forEach((reason, row) -> assertThatThrownBy(() -> assertAnswers(declared, List.of(row)))
                        .isInstanceOf(ColumnModel.RefusedRowException.class)
                        .hasMessageContaining(reason));
    }

    @Test
    void aDeclarationThatDoesNotFitIsRefusedAtTheStart() throws Exception {
        assertThatThrownBy(declare("a INT", "y INT")::open).hasMessageContaining("no such file");
        ModelFile.of("Neg", FLOAT, -1, 2).writeTo(file);
        Map.of(
                        "takes 2 values a row, not 1",
                        declare("a INT", "y ARRAY<FLOAT>"),
                        "column 'b' is STRING",
                        declare("a INT, b STRING", "y ARRAY<FLOAT>"),
                        "has 2 values a row, for 1 column",
                        declare("a INT, b INT", "y FLOAT"),
                        "does not fit column 'z'",
                        declare("a INT, b INT", "y FLOAT, z INT"))
                .forEach((message, declared) -> assertThatThrownBy(declared::open)
                        .hasMessageContaining(message)
                        .isInstanceOfSatisfying(
                                MillraceException.class,
                                e -> assertThat(e.hint()).contains("FLOAT[-1, 2]")));
    }

    @Test
    void aNewVersionBeginsWithTheNextEpochAndABadOneNever() throws Exception {
        ModelFile.of("Identity", INT32, -1).writeTo(file);
        DeclaredModel declared = declare("x INT", "y INT, model_version STRING");
        try (WatchedModel model = new WatchedModel(declared)) {
            IntFunction<TestRow> inEpoch = epoch -> TestRows.rows(
                            declared.output(), model.predict(epoch, TestRows.batch(declared.input(), row(7))))
                    .get(0);
            TestRow first = row(7, checksum());
            assertThat(inEpoch.apply(1)).isEqualTo(first);

            ModelFile.of("Neg", INT32, -1).writeTo(file);
            TestRow second = row(-7, checksum());
            model.look();
            assertThat(inEpoch.apply(1)).isEqualTo(first);
            assertThat(inEpoch.apply(2)).isEqualTo(second);

            Files.writeString(file, "half a file");
            model.look();
            assertThat(inEpoch.apply(3)).isEqualTo(second);
            ModelFile.of("Identity", INT32, -1, 2).writeTo(file);
            model.look();
            assertThat(inEpoch.apply(4)).isEqualTo(second);

            ModelFile.of("Identity", INT32, -1).writeTo(file);
            model.look();
            assertThat(inEpoch.apply(5)).isEqualTo(first);
        }
    }

    /** Reads the library without loading it: see the note in pom.xml. */
    @Test
    void theRuntimeHasNoAddressToReportTo() throws Exception {
        try (InputStream library =
                getClass().getResourceAsStream("/ai/onnxruntime/native/linux-x64/libonnxruntime.so")) {
            assertThat(new String(library.readAllBytes(), StandardCharsets.ISO_8859_1).indexOf("OneCollector"))
                    .isNegative();
        }
    }

    private DeclaredModel declare(String input, String output) {
        return new DeclaredModel(
                "m", file.toString(), Duration.ZERO, TestRows.rowType(input), TestRows.rowType(output));
    }

    private String checksum() throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)))
                .substring(0, 12);
    }

    private static void assertAnswers(DeclaredModel declared, List<TestRow> rows, TestRow... expected) {
        try (ColumnModel model = declared.open()) {
            assertThat(TestRows.rows(declared.output(), model.predict(1, TestRows.batch(declared.input(), rows))))
                    .containsExactly(expected);
        }
    }
}
