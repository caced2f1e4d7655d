package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.serve.table.QueryException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A key or a value as text.
 *
 * @param encoding {@code utf-8}, {@code hex}, or {@code avro} and {@code protobuf} for JSON that was decoded from it
 * @param bytes the length of the original
 * @param schemaId its schema in the registry; null if it has none
 */
public record Shown(
        String text, String encoding, int bytes, @Nullable Integer schemaId) {
    static final String UTF8_ENCODING = "utf-8";
    static final String HEX_ENCODING = "hex";

    /** As they are if they are text, else as hexadecimal digits. */
    public static Shown of(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        boolean isText =
                text.indexOf('\0') < 0 && (text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes));
        return new Shown(
                isText ? text : HexFormat.of().formatHex(bytes),
                isText ? UTF8_ENCODING : HEX_ENCODING,
                bytes.length,
                null);
    }

    /** The way back from {@link #of}. */
    public static byte[] toBytes(String text, String encoding) {
        if (encoding.equals(UTF8_ENCODING)) {
            return text.getBytes(UTF_8);
        } else if (!encoding.equals(HEX_ENCODING)) {
            throw new QueryException("There is no encoding '" + encoding + "'.", "There are: utf-8, hex.");
        }
        try {
            return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new QueryException(
                    "The value is not hexadecimal: " + e.getMessage(), "Write two digits for each byte.");
        }
    }
}
