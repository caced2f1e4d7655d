package io.millrace.connect.format.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Utf8;
import io.millrace.data.BatchBuilder;
import io.millrace.testkit.RowText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.flink.api.common.functions.util.ListCollector;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.formats.common.TimestampFormat;
import org.apache.flink.formats.json.JsonFormatOptions.MapNullKeyMode;
import org.apache.flink.formats.json.JsonParserRowDataDeserializationSchema;
import org.apache.flink.formats.json.JsonRowDataDeserializationSchema;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random and damaged documents through our decoder and through both of Flink's: the same rows, or all refuse, but for values
 * that we read and Flink does not, or that we refuse and Flink makes others of. A change of the decoder deserves more of them:
 * {@code -Djson.types=200 -Djson.documents=200}.
 */
@Tag("slow")
@Tag("smoke")
class JsonDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int TYPES = Integer.getInteger("json.types", 20);
    private static final int DOCUMENTS = Integer.getInteger("json.documents", 25);
    private static final String REFUSED = "refused";

    /** Values of which Flink makes others: see {@code JsonDecoderTest}. */
    private static final Pattern OTHERS_OF_FLINK = Pattern.compile(
            ".*is not a valid (TINYINT|SMALLINT|INT|BIGINT|BOOLEAN|DECIMAL|FLOAT|DOUBLE|DATE|TIME|TIMESTAMP)\\b.*",
            Pattern.DOTALL);

    /** Values that Flink refuses: timestamps in the other standard, numbers in text with an exponent. */
    private static final Pattern MORE_THAN_FLINK = Pattern.compile("DATE|TIME|INT");

    /** What our decoder is strict about and Flink's are not: one value and no name twice. */
    private static final ObjectReader STRICT = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build()
            .reader();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void wellFormedDocumentsGiveTheRowsOfFlink(long seed) throws Exception {
        RandomJson random = new RandomJson(FIRST_SEED + seed, false);
        int rows = 0;
        for (int t = 0; t < TYPES; t++) {
            Decoders decoders = new Decoders(random.rowType(), t % 2 == 0, false, t % 5 == 0);
            for (int d = 0; d < DOCUMENTS; d++) {
                String parsed = decoders.check(random.document(decoders.type, t % 3 == 0 ? 0 : 30));
                rows += parsed.equals(REFUSED) ? 0 : 1;
            }
        }
        assertThat(rows).as("documents that were not refused").isGreaterThan(TYPES * DOCUMENTS / 4);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void damagedDocumentsAreRefusedOrGiveTheRowsOfFlink(long seed) throws Exception {
        RandomJson random = new RandomJson(FIRST_SEED + seed, false);
        int refused = 0;
        for (int t = 0; t < TYPES; t++) {
            Decoders decoders = new Decoders(random.rowType(), t % 2 == 0, false, false);
            for (int d = 0; d < DOCUMENTS; d++) {
                String parsed = decoders.check(random.mutate(random.document(decoders.type, 0)));
                refused += parsed.equals(REFUSED) ? 1 : 0;
            }
        }
        assertThat(refused).as("documents that were refused").isGreaterThan(TYPES * DOCUMENTS / 4);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23})
    void ignoredErrorsGiveTheRowsOfFlink(long seed) throws Exception {
        RandomJson random = new RandomJson(FIRST_SEED + seed, true);
        for (int t = 0; t < TYPES; t++) {
            random.separator(t % 2 == 0 ? 'T' : ' ');
            Decoders decoders = new Decoders(random.rowType(), t % 2 == 0, true, false);
            for (int d = 0; d < DOCUMENTS; d++) {
                byte[] document = random.document(decoders.type, 100);
                decoders.check(d % 4 == 0 ? random.mutate(document) : document);
            }
        }
    }

    /** The decoder has just seen the intact event, so it expects its names and its minute. */
    @ParameterizedTest
    @ValueSource(strings = {"", " "})
    void anEventThatDiffersFromTheLastInOneByteIsRefusedOrGivesTheRowsOfFlink(String space) throws Exception {
        RowType type = (RowType) LogicalTypeParser.parse(
                "ROW<id BIGINT, n TINYINT, a_rather_long_name STRING, r ROW<t TIMESTAMP(3), s STRING, x INT>>",
                getClass().getClassLoader());
        byte[] intact =
                ("{'id':1234567890123456,'n':127,'u':10,'v':null,'w':'not read by the table','a_rather_long_name':'abc',"
                                + "'r':{'t':'2024-05-01 09:30:10.123','s':'seventeen letters','x':null}}")
                        .replace("':", "':" + space)
                        .replace(",", "," + space)
                        .replace('\'', '"')
                        .getBytes(StandardCharsets.UTF_8);
        Decoders decoders = new Decoders(type, false, false, false);
        for (int at = 1; at < intact.length; at++) {
            for (byte other : "09-.e ,}\"\\\u00e4".getBytes(StandardCharsets.ISO_8859_1)) {
                byte[] changed = intact.clone();
                changed[at] = other;
                assertThat(decoders.ours(intact)).isNotEqualTo(REFUSED);
                decoders.check(changed);
            }
            int end = at;
            assertThatThrownBy(() -> decoders.ours.decode(intact, 0, end, new BatchBuilder(type), Decoder.RowEnd.PLAIN))
                    .isInstanceOf(DecodeException.class);
        }
    }

    /** Our decoder and Flink's for one type. */
    private static final class Decoders {
        private final RowType type;
        private final boolean ignoreErrors;
        private final Decoder ours;
        private final DeserializationSchema<RowData> parser;
        private final DeserializationSchema<RowData> tree;

        /** Why our decoder has refused a document last. */
        private String reason = "";

        Decoders(RowType type, boolean iso8601, boolean ignoreErrors, boolean failOnMissing) throws Exception {
            this.type = type;
            this.ignoreErrors = ignoreErrors;
            JsonOptions options = FlinkJsonOptions.of(
                    failOnMissing, ignoreErrors, iso8601, MapNullKeyMode.FAIL, "null", false, false);
            ours = new JsonDecoder(DecoderRequest.all(type), options);
            TypeInformation<RowData> info = TypeInformation.of(RowData.class);
            TimestampFormat timestamps = iso8601 ? TimestampFormat.ISO_8601 : TimestampFormat.SQL;
            parser = new JsonParserRowDataDeserializationSchema(type, info, failOnMissing, ignoreErrors, timestamps);
            tree = new JsonRowDataDeserializationSchema(type, info, failOnMissing, ignoreErrors, timestamps);
            parser.open(null);
            tree.open(null);
        }

        /** Fails if our rows are not those of Flink; returns them. */
        String check(byte[] document) throws IOException {
            String found = ours(document);
            String description = type + "\n" + new String(document, StandardCharsets.UTF_8);
            boolean valid = Utf8.firstInvalid(document, 0, document.length) == document.length && isOneValue(document);
            if (!valid) {
                assertThat(found).as(description).isEqualTo(ignoreErrors ? "[]" : REFUSED);
            } else if (isUnambiguous(document)) {
                // Flink's streaming decoder loses its place after an error that it ignores; the other does not.
                String expected = flink(ignoreErrors ? tree : parser, document);
                if (found.equals(REFUSED) && !expected.equals(REFUSED)) {
                    assertThat(reason).as(description).matches(OTHERS_OF_FLINK);
                } else if (expected.equals(REFUSED) && !found.equals(REFUSED)) {
                    assertThat(type.toString()).as(description).containsPattern(MORE_THAN_FLINK);
                } else {
                    assertThat(found).as(description).isEqualTo(expected);
                }
            }
            return found;
        }

        private String ours(byte[] document) {
            // Somewhere inside a larger array, as in a fetched batch; what lies around must not matter.
            byte[] padded = new byte[document.length + (document.length % 4 == 0 ? 12 : 48)];
            System.arraycopy(document, 0, padded, 5, document.length);
            padded[4] = '"';
            padded[5 + document.length] = '}';
            BatchBuilder builder = new BatchBuilder(type);
            try {
                ours.decode(padded, 5, 5 + document.length, builder, Decoder.RowEnd.PLAIN);
            } catch (DecodeException e) {
                reason = e.getMessage();
                assertThat(builder.size()).isZero();
                for (int i = 0; i < builder.columnCount(); i++) {
                    assertThat(builder.column(i).size()).isZero();
                }
                return REFUSED;
            }
            Arrays.fill(padded, (byte) '#'); // no value may share the event's array
            return builder.isEmpty() ? "[]" : RowText.of(builder.build(), type).toString();
        }

        private String flink(DeserializationSchema<RowData> schema, byte[] document) {
            List<@Nullable RowData> rows = new ArrayList<>();
            try {
                schema.deserialize(document, new ListCollector<>(rows));
            } catch (IOException e) {
                return REFUSED;
            }
            // As columns, which keep no more of a timestamp than its type declares.
            BatchBuilder builder = new BatchBuilder(type);
            rows.forEach(builder::append);
            return builder.isEmpty() ? "[]" : RowText.of(builder.build(), type).toString();
        }

        private static boolean isOneValue(byte[] document) throws IOException {
            if (document.length == 0) {
                return true; // no value, and no error either
            }
            try {
                return STRICT.without(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                        .readTree(document)
                        .isContainerNode();
            } catch (JsonProcessingException e) {
                return false;
            }
        }

        private static boolean isUnambiguous(byte[] document) throws IOException {
            try {
                STRICT.readTree(document);
                return true;
            } catch (JsonProcessingException e) {
                return false;
            }
        }
    }
}
