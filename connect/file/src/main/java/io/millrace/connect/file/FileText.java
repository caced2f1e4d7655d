package io.millrace.connect.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Utf8;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/**
 * The text of a file.
 *
 * @param utf8 without a byte order mark. Where the file has invalid bytes, it is not valid UTF-8
 * @param charset of the file
 */
record FileText(InputStream utf8, Charset charset) {
    private static final int SAMPLE_BYTES = 4 << 20;
    private static final int LONGEST_CHARACTER = 4;

    /** @param declared applies unless the file begins with a byte order mark */
    static FileText of(InputStream bytes, Charset declared) throws IOException {
        BOMInputStream in = BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
        Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : declared;
        if (charset.equals(UTF_8)) {
            return new FileText(in, charset);
        }
        // A decoder that throws would lose the text before the error, and with it the number of the line.
        Reader characters = new InputStreamReader(
                in,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith("\0"));
        return new FileText(
                new InvalidZeros(ReaderInputStream.builder()
                        .setReader(characters)
                        .setCharset(UTF_8)
                        .get()),
                charset);
    }

    /** Replaces zeros with a byte that UTF-8 does not have. */
    private static final class InvalidZeros extends ProxyInputStream {
        private static final int INVALID = 0xFF;

        InvalidZeros(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            return next == 0 ? INVALID : next;
        }

        @Override
        public int read(byte[] into) throws IOException {
            return read(into, 0, into.length);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            for (int i = offset; i < offset + count; i++) {
                into[i] = into[i] == 0 ? (byte) INVALID : into[i];
            }
            return count;
        }
    }

    /** The beginning of a file, for inference. Fails unless it is valid text. */
    static FileSample sample(Path file, Charset declared, String format) throws IOException {
        try (InputStream stored = StoredFile.open(file, Files.newInputStream(file))) {
            FileText text = of(stored, declared);
            byte[] bytes = text.utf8.readNBytes(SAMPLE_BYTES);
            boolean isWhole = bytes.length < SAMPLE_BYTES;
            int end = Utf8.firstInvalid(bytes, 0, bytes.length);
            // Zeros are valid UTF-8, but they mean UTF-16 or a binary file.
            int invalid = IntStream.range(0, end)
                    .filter(i -> bytes[i] == 0)
                    .findFirst()
                    .orElse(end);
            if (invalid < (isWhole ? bytes.length : bytes.length - LONGEST_CHARACTER)) {
                long line = 1
                        + IntStream.range(0, invalid)
                                .filter(i -> bytes[i] == '\n')
                                .count();
                throw new MillraceException(
                                ErrorCode.DATA,
                                "line " + line + " of the file is not " + text.charset + " text",
                                "Give its character set after the file name: /*+ OPTIONS('" + format
                                        + ".charset' = 'windows-1252') */."
                                        + " Others are windows-1250, Shift_JIS, GBK and UTF-16LE."
                                        + " Save a workbook as CSV, and name a compressed file with its ending, such as .gz.",
                                null)
                        .with("path", file);
            }
            return new FileSample(file, bytes, isWhole);
        }
    }

    /** The reason of a dead letter, with a way out if the line has invalid bytes. */
    static String explained(String reason, Charset charset, String format) {
        if (!reason.startsWith(Utf8.NOT_UTF8)) {
            return reason;
        }
        return (charset.equals(UTF_8) ? reason : "not " + charset + ": the line has invalid bytes") + "; the option '"
                + format + ".charset' sets another encoding";
    }
}
