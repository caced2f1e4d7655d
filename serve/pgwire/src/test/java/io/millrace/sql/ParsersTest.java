package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.table.JsonFields;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Our own parsers on random input, from a fixed seed. */
class ParsersTest {
    private static final int ROUNDS = 3_000;
    private static final String[] PIECES =
            "'~\"~`~\\~$~$$~e~x~u~1~.~,~;~(~)~[~]~{~}~/*~*/~-~<~:~ ~\n~null~é~😀".split("~");

    private final Random random = new Random(19);

    private String text() {
        return random.ints(random.nextInt(8), 0, PIECES.length)
                .mapToObj(i -> PIECES[i])
                .collect(Collectors.joining());
    }

    @Test
    void aTextIsRefusedOrMeansTheSameWhenWrittenAgain() {
        for (int i = 0; i < ROUNDS; i++) {
            String text = text();
            assertThat(Statements.of(Token.literal(text)).get(0))
                    .extracting(Token::value)
                    .containsExactly(text);
            List<List<Token>> statements;
            try {
                statements = Statements.of(text);
            } catch (SqlFailure refused) {
                continue;
            }
            for (List<Token> tokens : statements) {
                List<String> written = tokens.stream().map(Token::text).toList();
                assertThat(Statements.of(String.join(" ", written)).get(0))
                        .as(text)
                        .extracting(Token::text)
                        .isEqualTo(written);
            }
        }
    }

    @Test
    void valuesAreReadAsTheyWereWritten() {
        for (int i = 0; i < ROUNDS; i++) {
            Map.of(
                            BaseType.TEXT.single().array(),
                            Arrays.asList(text(), null, text()),
                            BaseType.NUMERIC.single(),
                            BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(25)),
                            BaseType.FLOAT8.single(),
                            Double.longBitsToDouble(random.nextLong()))
                    .forEach((SqlType type, Object value) -> {
                        assertThat(TextValues.read(TextValues.write(value, type, ZoneOffset.UTC), type, ZoneOffset.UTC))
                                .isEqualTo(value);
                        assertThat(BinaryValues.read(ByteBuffer.wrap(BinaryValues.write(value, type)), type))
                                .isEqualTo(value);
                    });
        }
    }

    @Test
    void fieldsAreFoundWhateverStandsAroundThem() {
        for (int i = 0; i < ROUNDS; i++) {
            String name = "k" + text();
            String value = text();
            ObjectNode row = JsonNodeFactory.instance.objectNode().put(text(), name);
            row.putArray("before").add(text()).addObject().put(name, "wrong");
            row.put(name, value).put("count", i);
            byte[][] found = new byte[3][];
            new JsonFields(Stream.of("count", "absent", name)
                            .map(column -> new ResultColumn(column, BaseType.TEXT.single()))
                            .toList())
                    .read((i % 2 == 0 ? row.toString() : row.toPrettyString()).getBytes(StandardCharsets.UTF_8), found);
            assertThat(Stream.of(found).map(bytes -> bytes == null ? null : new String(bytes, StandardCharsets.UTF_8)))
                    .containsExactly("" + i, null, value);
        }
    }
}
