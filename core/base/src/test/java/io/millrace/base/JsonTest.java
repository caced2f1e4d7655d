package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Stored files and the hashes of plans depend on these forms. */
class JsonTest {
    private static final String NUMBERS = "{\"z\":12.50,\"a\":0.12345678901234567890,\"n\":null}";

    record Point(int y, int x) {}

    @Test
    void theDefaultMapperReadsDoublesAndKeepsTheOrderOfProperties() throws IOException {
        assertThat(Json.mapper().writeValueAsString(Json.mapper().readTree(NUMBERS)))
                .isEqualTo("{\"z\":12.5,\"a\":0.12345678901234568,\"n\":null}");
        assertThat(Json.mapper().writeValueAsString(new Point(1, 2))).isEqualTo("{\"y\":1,\"x\":2}");
    }

    @Test
    void theExactMapperKeepsEveryDigit() throws IOException {
        assertThat(Json.exactMapper().writeValueAsString(Json.exactMapper().readTree(NUMBERS)))
                .isEqualTo(NUMBERS);
    }

    @Test
    void onlyTheLenientReaderIgnoresUnknownProperties() throws IOException {
        String json = "{\"y\":1,\"x\":2,\"z\":3}";
        assertThat(Json.lenientReader().readValue(json, Point.class)).isEqualTo(new Point(1, 2));
        assertThatThrownBy(() -> Json.mapper().readValue(json, Point.class))
                .isInstanceOf(UnrecognizedPropertyException.class);
    }

    @Test
    void thePrettyWriterIndents() throws IOException {
        assertThat(Json.prettyWriter().writeValueAsString(new Point(1, 2)))
                .isEqualToNormalizingNewlines("{\n  \"y\" : 1,\n  \"x\" : 2\n}");
    }
}
