package io.millrace.connect.format;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How a format reads files, which say more than events do: a header, a character set, several lines for one event. */
public interface FileFormat {
    /** As much of a file as {@link #begin} sees. */
    int HEAD_BYTES = 1 << 16;

    /** The character set of files whose first bytes do not tell it; null: they are no text, and are read as they are. */
    @Nullable
    Charset charset();

    /**
     * Looks at the beginning of a file: {@code bytes[from..to)} are its first {@link #HEAD_BYTES}, or all of it.
     *
     * @param whole whether that is all of it
     */
    Reading begin(byte[] bytes, int from, int to, boolean whole);

    /** False if no record in a part of a file, which has a character for each byte of its UTF-8, gives this column a value. */
    default boolean mayHaveColumn(String part, String name) {
        return true;
    }

    /** The rows of a file that is no text, and then needs nothing of the above; null if it is one. */
    default @Nullable RowFile open(Path file) throws IOException {
        return null;
    }

    /**
     * How to read one file. Belongs to one reader.
     *
     * @param head by record from the beginning of the file, why it is no event: a reason for people, or an empty text where
     *     nothing is lost, as with a header. The first record behind them is the first event
     */
    record Reading(Framing framing, Decoder decoder, List<String> head) {
        public Reading {
            head = List.copyOf(head);
        }
    }

    /** Opens a file that is no text. */
    @FunctionalInterface
    interface Opener {
        RowFile open(Path file) throws IOException;
    }

    /** Files that are no text. */
    static FileFormat rows(Opener opener) {
        return new FileFormat() {
            @Override
            public RowFile open(Path file) throws IOException {
                return opener.open(file);
            }

            @Override
            public @Nullable Charset charset() {
                return null;
            }

            @Override
            public Reading begin(byte[] bytes, int from, int to, boolean whole) {
                throw new IllegalStateException("a file of rows has no lines of text");
            }
        };
    }

    /**
     * One event a line.
     *
     * @param text in UTF-8, if nothing else is marked; otherwise bytes as they are
     */
    static FileFormat lines(boolean text, Supplier<Decoder> decoders) {
        return lines(text ? StandardCharsets.UTF_8 : null, decoders);
    }

    /** The same with a {@link #charset}. */
    static FileFormat lines(@Nullable Charset charset, Supplier<Decoder> decoders) {
        return new FileFormat() {
            @Override
            public @Nullable Charset charset() {
                return charset;
            }

            @Override
            public Reading begin(byte[] bytes, int from, int to, boolean whole) {
                return new Reading(new LineFraming(LineFraming.lineEnd(bytes, from, to)), decoders.get(), List.of());
            }
        };
    }
}
