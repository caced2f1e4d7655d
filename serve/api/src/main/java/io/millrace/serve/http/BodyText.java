package io.millrace.serve.http;

import io.javalin.http.Context;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The text of a body in UTF-8, which is what the log holds. Programs on Windows write UTF-16 without asking; a body says so in
 * its first bytes, or in its Content-Type.
 */
final class BodyText {

    private static final int STEP_CHARACTERS = 8192;

    private BodyText() {}

    /** The body as it is if it is UTF-8, else written anew; without a byte order mark. */
    static byte[] utf8(byte[] body, Context context) {
        Charset charset = charset(body, context);
        byte[] text = withoutMark(body, charset);
        if (charset.equals(StandardCharsets.UTF_8)) {
            decode(text, charset, null);
            return text;
        }
        ByteArrayOutputStream utf8 = new ByteArrayOutputStream(text.length);
        decode(text, charset, utf8);
        return utf8.toByteArray();
    }

    private static Charset charset(byte[] body, Context context) {
        int first = body.length > 0 ? body[0] & 0xFF : -1;
        int second = body.length > 1 ? body[1] & 0xFF : -1;
        if (first == 0xFE && second == 0xFF) {
            return StandardCharsets.UTF_16BE;
        } else if (first == 0xFF && second == 0xFE) {
            return StandardCharsets.UTF_16LE;
        }
        // JSON begins with a character of ASCII, of which UTF-16 fills one half with zeros.
        if (first == 0 && second > 0) {
            return StandardCharsets.UTF_16BE;
        } else if (first > 0 && second == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return RequestCharset.of(context);
    }

    private static byte[] withoutMark(byte[] body, Charset charset) {
        byte[] mark = "\uFEFF".getBytes(charset);
        boolean isMarked = charset.name().startsWith("UTF-")
                && body.length >= mark.length
                && Arrays.equals(body, 0, mark.length, mark, 0, mark.length);
        return isMarked ? Arrays.copyOfRange(body, mark.length, body.length) : body;
    }

    /** Reads all characters, and writes them as UTF-8 where that is asked for. */
    private static void decode(byte[] text, Charset charset, @Nullable ByteArrayOutputStream utf8) {
        CharsetDecoder decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer in = ByteBuffer.wrap(text);
        CharBuffer out = CharBuffer.allocate(STEP_CHARACTERS);
        CoderResult result = CoderResult.OVERFLOW;
        while (result.isOverflow()) {
            result = decoder.decode(in, out, true);
            if (result.isError()) {
                throw new ApiException(
                        400,
                        "malformed_body",
                        "The body is not valid " + charset.name() + ": byte " + in.position() + " is invalid.",
                        "Send it as UTF-8, or name its encoding: Content-Type: application/json; charset=…"
                                + " Nothing was written.");
            }
            if (utf8 != null) {
                // A pair of surrogates is never split: a decoder writes both or none.
                utf8.writeBytes(new String(out.array(), 0, out.position()).getBytes(StandardCharsets.UTF_8));
            }
            out.clear();
        }
    }
}
