package io.millrace.sql.copy;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the text and CSV formats into fields. A line ends with LF, CR LF or CR. It works on bytes, so that an error in the encoding is
 * found in the line that has it.
 */
final class Lines {

    private static final int MAX_LINE_BYTES = 16 << 20;
    private static final int NONE = -2;
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private final PushbackInputStream in;
    private final CopyOptions options;
    private final CharsetDecoder decoder;
    private final byte[] nullBytes;
    private final ByteArrayOutputStream value = new ByteArrayOutputStream();
    private final ByteArrayOutputStream raw = new ByteArrayOutputStream();
    private int ahead = NONE;
    private int lineBytes;
    private long nextLine = 1;
    private long line;

    /**
     * @param isNullText whether it is exactly the text of NULL, without quotes or escapes
     */
    record Field(String text, boolean isNullText) {}

    Lines(InputStream data, CopyOptions options) throws IOException {
        this.in = new PushbackInputStream(data, BYTE_ORDER_MARK.length);
        this.options = options;
        this.decoder = options.encoding().newDecoder();
        this.nullBytes = options.nullText().getBytes(options.encoding());
        byte[] start = in.readNBytes(BYTE_ORDER_MARK.length);
        if (!Arrays.equals(start, BYTE_ORDER_MARK) || !options.encoding().equals(StandardCharsets.UTF_8)) {
            in.unread(start);
        }
    }

    /** Where the last row begins, from 1. */
    long line() {
        return line;
    }

    /** The fields of the next row; null at the end of the data, or at the line {@code \.} that marks it. */
    @Nullable
    List<Field> next() throws IOException {
        line = nextLine;
        lineBytes = 0;
        if (peek() < 0) {
            return null;
        }
        List<Field> fields = new ArrayList<>();
        int end;
        do {
            value.reset();
            raw.reset();
            end = options.format() == CopyOptions.Format.CSV ? readCsvField() : readTextField();
            byte[] written = raw.toByteArray();
            if (fields.isEmpty() && end != options.delimiter() && Arrays.equals(written, new byte[] {'\\', '.'})) {
                return null;
            }
            fields.add(new Field(decoded(), Arrays.equals(written, nullBytes)));
        } while (end == options.delimiter());
        if (end == '\r' && peek() == '\n') {
            read();
        }
        return fields;
    }

    private boolean endsField(int c) {
        return c < 0 || c == '\n' || c == '\r' || c == options.delimiter();
    }

    /** Returns the byte that ends the field. */
    private int readCsvField() throws IOException {
        boolean isQuoted = false;
        while (true) {
            int c = read();
            if (!isQuoted && endsField(c)) {
                return c;
            } else if (c < 0) {
                throw new SqlFailure(
                        SqlState.BAD_COPY_DATA,
                        "unterminated CSV quoted field",
                        "A quote within a value is written twice, and the value is put in quotes.");
            }
            raw.write(c);
            if (isQuoted && c == options.escape() && (peek() == options.quote() || peek() == options.escape())) {
                value.write(read());
            } else if (c == options.quote()) {
                isQuoted = !isQuoted;
            } else {
                value.write(c);
            }
        }
    }

    private int readTextField() throws IOException {
        int c = read();
        for (; !endsField(c); c = read()) {
            raw.write(c);
            if (c != '\\') {
                value.write(c);
            } else if (peek() >= 0) {
                raw.write(peek());
                value.write(escaped());
            }
        }
        return c;
    }

    private int escaped() throws IOException {
        if (Character.digit(peek(), 8) >= 0) {
            return number(8, 3);
        }
        int c = read();
        if (c == 'x' && Character.digit(peek(), 16) >= 0) {
            return number(16, 2);
        }
        int known = "bfnrtv".indexOf(c);
        return known < 0 ? c : "\b\f\n\r\t\013".charAt(known);
    }

    private int number(int radix, int maxDigits) throws IOException {
        int number = 0;
        for (int i = 0; i < maxDigits && Character.digit(peek(), radix) >= 0; i++) {
            number = number * radix + Character.digit(read(), radix);
        }
        return number;
    }

    private String decoded() {
        try {
            String text = decoder.decode(ByteBuffer.wrap(value.toByteArray())).toString();
            if (text.indexOf(0) < 0) {
                return text;
            }
        } catch (CharacterCodingException e) {
            // It is reported below.
        }
        throw new SqlFailure(
                SqlState.BAD_ENCODING,
                "invalid byte sequence for encoding \"" + options.encoding() + "\"",
                "Name the file's encoding, as in ENCODING 'WIN1252'. Convert UTF-16 to UTF-8 first.");
    }

    private int peek() throws IOException {
        ahead = ahead == NONE ? in.read() : ahead;
        return ahead;
    }

    private int read() throws IOException {
        int c = peek();
        ahead = NONE;
        if (c == '\n' || (c == '\r' && peek() != '\n')) {
            nextLine++;
        }
        if (++lineBytes > MAX_LINE_BYTES) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "a row has more than " + (MAX_LINE_BYTES >> 20) + " MB",
                    "A closing quote may be missing.");
        }
        return c;
    }
}
