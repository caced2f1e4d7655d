package io.millrace.sql.wire;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Converts text for a client whose {@code client_encoding} may be another one than UTF8. */
record ClientEncoding(Charset charset) {
    static final ClientEncoding UTF8 = new ClientEncoding(StandardCharsets.UTF_8);

    String decode(ByteBuffer bytes) {
        try {
            return equals(UTF8)
                    ? BinaryValues.utf8(bytes)
                    : charset.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw new SqlFailure(SqlState.BAD_ENCODING, "invalid byte sequence for encoding " + charset);
        }
    }

    byte[] encode(String text) {
        if (!equals(UTF8) && !charset.newEncoder().canEncode(text)) {
            throw new SqlFailure(
                    SqlState.UNTRANSLATABLE,
                    "a value has a character that encoding " + charset + " lacks",
                    "Send SET client_encoding = 'UTF8'.");
        }
        return text.getBytes(charset);
    }

    /** Whether a value in the binary format is converted. The binary form of a text is the text. */
    boolean converts(SqlType type) {
        boolean hasText = !equals(UTF8)
                && (type.base().isText() || type.base() == BaseType.JSON || type.base() == BaseType.JSONB);
        if (hasText && (type.isArray() || type.base() == BaseType.JSONB)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED, "the binary format of " + type.sqlName() + " needs client_encoding UTF8");
        }
        return hasText;
    }
}
