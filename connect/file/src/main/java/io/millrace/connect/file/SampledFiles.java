package io.millrace.connect.file;

import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.Utf8;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the beginnings of files of which nobody has said in what character set they are. */
final class SampledFiles {
    private static final int SAMPLE_BYTES = 4 << 20;
    private static final int LONGEST_CHARACTER = 4;

    /** What Windows writes in Western Europe and America, where UTF-8 is not asked for. */
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    /** Bytes that mean nothing in it, and so many letters with marks in a row, are of other character sets. */
    private static final String UNUSED = "\u0081\u008D\u008F\u0090\u009D";

    private static final int MARKED_LETTERS = 4;

    private SampledFiles() {}

    /** @param charset what somebody has said it is in; null if nobody has */
    static FileSample read(Path file, @Nullable Charset charset, String format) throws IOException {
        try (InputStream stored = StoredFile.open(file, Files.newInputStream(file));
                InputStream in = Utf8Stream.of(stored, charset == null ? StandardCharsets.UTF_8 : charset)) {
            byte[] text = in.readNBytes(SAMPLE_BYTES);
            boolean isWhole = text.length < SAMPLE_BYTES;
            if (charset != null || isUtf8(text, isWhole)) {
                return new FileSample(file, text, isWhole, "");
            }
            checkWestern(file, text, format);
            byte[] converted = new String(text, WINDOWS).getBytes(StandardCharsets.UTF_8);
            return new FileSample(file, converted, isWhole, WINDOWS.name());
        }
    }

    /** The last character may be cut off. */
    private static boolean isUtf8(byte[] text, boolean isWhole) {
        int invalid = Utf8.firstInvalid(text, 0, text.length);
        return invalid == text.length || (!isWhole && invalid > text.length - LONGEST_CHARACTER);
    }

    private static void checkWestern(Path file, byte[] text, String format) {
        int line = 1;
        int marked = 0;
        for (byte each : text) {
            int value = each & 0xFF;
            line += value == '\n' ? 1 : 0;
            marked = value >= 0xC0 ? marked + 1 : 0;
            if (marked == MARKED_LETTERS || UNUSED.indexOf(value) >= 0) {
                throw new MillraceException(
                                ErrorCode.DATA,
                                "file is not UTF-8, and the encoding of line " + line + " cannot be detected",
                                "Specify it after the file name: /*+ OPTIONS('" + format
                                        + ".charset' = 'windows-1251') */; other examples are Shift_JIS and GBK.",
                                null)
                        .with("path", file);
            }
        }
    }
}
