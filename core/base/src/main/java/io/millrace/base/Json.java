package io.millrace.base;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The Jackson mappers of the process. Each is thread-safe, and is created on first use.
 *
 * <p>Never reconfigure them: stored files and the hashes of plans depend on their output. For other settings, derive an immutable
 * {@link ObjectReader} or {@link ObjectWriter}:
 *
 * <pre>{@code
 * private static final ObjectReader STRICT = Json.mapper().reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
 * }</pre>
 */
public final class Json {
    private Json() {}

    /** Jackson's defaults: fractions are read as doubles, and an unknown property of a record is an error. */
    public static ObjectMapper mapper() {
        return Default.MAPPER;
    }

    /** Like {@link #mapper}, but numbers keep their digits: {@code 12.50} is read as a decimal and written as {@code 12.50}. */
    public static ObjectMapper exactMapper() {
        return Exact.MAPPER;
    }

    /** Reads like {@link #mapper}, but ignores unknown properties, such as those that a later release has stored. */
    public static ObjectReader lenientReader() {
        return mapper().reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    /** Writes like {@link #mapper}, with indentation. */
    public static ObjectWriter prettyWriter() {
        return mapper().writerWithDefaultPrettyPrinter();
    }

    /** Creates streaming parsers and generators without initializing data binding. They cannot read or write trees. */
    public static JsonFactory factory() {
        return Streaming.FACTORY;
    }

    /** Reads the first value of a text; a missing node if it has none. */
    public static JsonNode parse(byte[] text) throws IOException {
        return mapper().readTree(text);
    }

    /** For a value that is known to have a JSON form. */
    public static byte[] bytes(Object value) {
        try {
            return mapper().writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + value.getClass() + " as JSON.", e);
        }
    }

    /** The same as a string. */
    public static String text(Object value) {
        try {
            return mapper().writeValueAsString(value);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + value.getClass() + " as JSON.", e);
        }
    }

    /** For JSON that Millrace has written itself. */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            return mapper().readValue(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same as a tree whose numbers keep their digits. */
    public static JsonNode exactTree(byte[] json) {
        try {
            return exactMapper().readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Default {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private static final class Exact {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .build();
    }

    private static final class Streaming {
        static final JsonFactory FACTORY = new JsonFactory();
    }
}
