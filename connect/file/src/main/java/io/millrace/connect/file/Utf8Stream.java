package io.millrace.connect.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Text of another character set, as UTF-8. What is no character of it becomes a byte that UTF-8 does not have, so that the
 * event with it is refused and not changed.
 */
final class Utf8Stream extends InputStream {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int MARK_BYTES = 4;
    private static final int SEEN_BYTES = 1024;
    private static final byte NO_CHARACTER = (byte) 0xFF;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(CHUNK_BYTES).flip();
    private final CharBuffer characters = CharBuffer.allocate(CHUNK_BYTES);
    private byte[] text = {};
    private int position;
    private boolean ended;
    private boolean flushed;

    private Utf8Stream(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
    }

    /**
     * The text of a file in UTF-8 and without a mark.
     *
     * @param charset its character set, if its first bytes do not tell another
     */
    static InputStream of(InputStream in, Charset charset) throws IOException {
        byte[] head = in.readNBytes(SEEN_BYTES);
        Mark mark = Mark.of(head);
        Charset found = mark == null ? withoutMark(head, charset) : Charset.forName(mark.charset);
        int from = mark == null ? 0 : mark.mark.length();
        InputStream rest = new SequenceInputStream(new ByteArrayInputStream(head, from, head.length - from), in);
        return found.equals(StandardCharsets.UTF_8) ? rest : new Utf8Stream(rest, found);
    }

    /** Byte order marks, in ISO 8859-1; the longer ones first, since they begin like others. */
    private enum Mark {
        UTF_8("UTF-8", "\u00EF\u00BB\u00BF"),
        UTF_32LE("UTF-32LE", "\u00FF\u00FE\0\0"),
        UTF_32BE("UTF-32BE", "\0\0\u00FE\u00FF"),
        UTF_16LE("UTF-16LE", "\u00FF\u00FE"),
        UTF_16BE("UTF-16BE", "\u00FE\u00FF");

        private final String charset;
        private final String mark;

        Mark(String charset, String mark) {
            this.charset = charset;
            this.mark = mark;
        }

        static @Nullable Mark of(byte[] head) {
            String text = new String(head, StandardCharsets.ISO_8859_1);
            for (Mark mark : values()) {
                if (text.startsWith(mark.mark)) {
                    return mark;
                }
            }
            return null;
        }
    }

    /** UTF-16 where every other byte is zero, as in text of which nearly all characters are Latin; else {@code otherwise}. */
    private static Charset withoutMark(byte[] head, Charset otherwise) {
        int even = 0;
        int odd = 0;
        for (int i = 0; i + 1 < head.length; i += 2) {
            even += head[i] == 0 ? 1 : 0;
            odd += head[i + 1] == 0 ? 1 : 0;
        }
        int most = head.length / MARK_BYTES;
        if (head.length < MARK_BYTES || Math.max(even, odd) <= most || Math.min(even, odd) > 0) {
            return otherwise;
        }
        return odd > even ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
    }

    @Override
    public int read() throws IOException {
        return fill() ? text[position++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        } else if (!fill()) {
            return -1;
        }
        int count = Math.min(length, text.length - position);
        System.arraycopy(text, position, into, offset, count);
        position += count;
        return count;
    }

    /** Makes sure that there is text; false at the end. */
    private boolean fill() throws IOException {
        while (position == text.length) {
            if (flushed) {
                return false;
            }
            characters.clear();
            CoderResult result = decoder.decode(bytes, characters, ended);
            if (result.isUnderflow()) {
                if (ended) {
                    decoder.flush(characters);
                    flushed = true;
                } else {
                    readMore();
                }
            }
            text = encoded(result);
            position = 0;
        }
        return true;
    }

    private byte[] encoded(CoderResult result) {
        byte[] good = characters.flip().toString().getBytes(StandardCharsets.UTF_8);
        if (!result.isError()) {
            return good;
        }
        bytes.position(bytes.position() + result.length());
        ByteArrayOutputStream marked = new ByteArrayOutputStream(good.length + 1);
        marked.writeBytes(good);
        marked.write(NO_CHARACTER);
        return marked.toByteArray();
    }

    private void readMore() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        if (count < 0) {
            ended = true;
        } else {
            bytes.position(bytes.position() + count);
        }
        bytes.flip();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
