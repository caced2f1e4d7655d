package io.millrace.connect.format.raw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.RowText;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.junit.jupiter.api.Test;

class RawFormatTest {
    private static final RowType TEXT = RowType.of(VarCharType.STRING_TYPE);

    @Test
    void takesAnEventAsItIs() throws Exception {
        BatchBuilder builder = new BatchBuilder(TEXT);
        byte[] bytes = "{\"käse\"}".getBytes(StandardCharsets.UTF_8);
        raw(TEXT)
                .decoders(DecoderRequest.all(TEXT))
                .get()
                .decode(bytes, 0, bytes.length, builder, Decoder.RowEnd.PLAIN);
        Batch batch = builder.build();
        assertThat(RowText.of(batch, TEXT)).containsExactly("+I[B'{\"käse\"}']");
        ByteSink sink = new ByteSink();
        raw(TEXT).encoders(EncoderRequest.all(TEXT)).get().encode(batch, 0, sink);
        assertThat(sink.toByteArray()).isEqualTo(bytes);
    }

    @Test
    void convertsNumbersAndOtherCharacterSets() throws Exception {
        assertRoundTrip(
                RowType.of(new IntType()),
                Map.of("raw.endianness", "little-endian"),
                new byte[] {1, 1, 0, 0},
                "+I[I'257']");
        assertRoundTrip(TEXT, Map.of("raw.charset", "ISO-8859-1"), new byte[] {(byte) 0xE4}, "+I[B'ä']");
    }

    @Test
    void aLineOfAFileMustBeValid() {
        byte[] bytes = {'k', (byte) 0xE4};
        Decoder lines = raw(TEXT)
                .files(DecoderRequest.all(TEXT))
                .begin(bytes, 0, 2, true)
                .decoder();

        assertThatThrownBy(() -> lines.decode(bytes, 0, 2, new BatchBuilder(TEXT), Decoder.RowEnd.PLAIN))
                .hasMessage("not UTF-8: byte 0xE4 at byte 1");
    }

    private static void assertRoundTrip(RowType type, Map<String, String> options, byte[] event, String row)
            throws Exception {
        BatchBuilder builder = new BatchBuilder(type);
        raw(type, options)
                .decoders(DecoderRequest.all(type))
                .get()
                .decode(event, 0, event.length, builder, Decoder.RowEnd.PLAIN);
        Batch batch = builder.build();
        assertThat(RowText.of(batch, type)).containsExactly(row);
        ByteSink sink = new ByteSink();
        raw(type, options).encoders(EncoderRequest.all(type)).get().encode(batch, 0, sink);
        assertThat(sink.toByteArray()).isEqualTo(event);
    }

    private static Formats.Chosen raw(RowType type) {
        return raw(type, Map.of());
    }

    private static Formats.Chosen raw(RowType type, Map<String, String> more) {
        Map<String, String> given = new HashMap<>(more);
        given.put("format", "raw");
        TableOptions options = new TableOptions(RecordedSplits.table(type, given));
        return Formats.find(options, FactoryUtil.FORMAT).orElseThrow();
    }
}
