package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.BytesColumn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SliceColumnBuilderTest {
    private static final byte[] TEXT = "https://host/one/two".getBytes(StandardCharsets.US_ASCII);

    @Test
    void partsOfOneArrayStayThere() {
        SliceColumnBuilder builder = new SliceColumnBuilder(4);
        Slice part = new Slice();
        builder.appendNull();
        builder.append(Slice.EMPTY);
        builder.append(part.set(TEXT, 8, 12));
        builder.append(part.set(TEXT, 13, 16));
        BytesColumn column = builder.build();
        assertThat(column.bytes()).isSameAs(TEXT);
        assertThat(texts(column)).containsExactly(null, "", "host", "one");
    }

    @Test
    void aTextThatComesAgainIsCopiedOnce() {
        SliceColumnBuilder builder = new SliceColumnBuilder(5);
        for (String text : List.of("12:01", "12:02")) {
            Slice constant = Slice.of(text);
            builder.append(constant);
            builder.append(constant);
        }
        BytesColumn column = builder.build();
        assertThat(texts(column)).containsExactly("12:01", "12:01", "12:02", "12:02");
        assertThat(column.start(1)).isEqualTo(column.start(0));
        assertThat(column.start(3)).isEqualTo(column.start(2));
    }

    /** Registers whose buffers are written again, constants, parts, empty values and nulls, in any order. */
    @Test
    void keepsWhatAValueWasWhenItWasAppended() {
        Random random = new Random(6);
        Slice[] constants = {Slice.of("apple"), Slice.of("a text of more than sixteen bytes"), Slice.EMPTY};
        Slice part = new Slice();
        Slice register = new Slice();
        for (int round = 0; round < 2_000; round++) {
            int rows = random.nextInt(12);
            int kinds = 1 + random.nextInt(4);
            SliceColumnBuilder builder = new SliceColumnBuilder(rows);
            List<@Nullable String> expected = new ArrayList<>();
            for (int row = 0; row < rows; row++) {
                int start = random.nextInt(TEXT.length);
                Slice value = switch (random.nextInt(kinds)) {
                    case 0 -> part.set(TEXT, start, start + random.nextInt(TEXT.length - start));
                    case 1 -> StringKernels.ofLong(random.nextInt(20), register);
                    case 2 -> constants[random.nextInt(constants.length)];
                    default -> null;
                };
                expected.add(value == null ? null : value.toString());
                if (value == null) {
                    builder.appendNull();
                } else {
                    builder.append(value);
                }
            }
            assertThat(texts(builder.build())).isEqualTo(expected);
        }
    }

    private static List<@Nullable String> texts(BytesColumn column) {
        List<@Nullable String> texts = new ArrayList<>();
        for (int row = 0; row < column.size(); row++) {
            texts.add(column.isNull(row) ? null : column.string(row).toString());
        }
        return texts;
    }
}
