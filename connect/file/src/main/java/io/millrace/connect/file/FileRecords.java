package io.millrace.connect.file;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.Framing;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of a text, one after the other. How they are told apart and read, its beginning says. */
final class FileRecords implements Records {
    private static final int CHUNK_BYTES = 1 << 17;

    /** More than the largest event: whatever its file, that is then refused by itself. */
    private static final int MAX_BUFFER_BYTES = 1 << 28;

    private final Path file;
    private final FileSource.Settings settings;
    private final FileColumns.Values metadata;
    private final Decoder.RowEnd rowEnd;
    private final ReadBytes stored;
    private final InputStream in;
    private final Charset charset;

    // What the beginning of the file says.
    private final Framing framing;
    private final Decoder decoder;
    private final List<String> head;

    /** What has been read and not yet taken: {@code bytes[start..end)}. */
    private byte[] bytes = new byte[CHUNK_BYTES];

    private int start;
    private int end;
    private boolean ended;
    private long count;

    /** Bytes of the text that are not in {@link #bytes} any more. */
    private long passed;

    private long textEnd;

    /** What is wrong with the end of the file, when that is the record at hand. */
    private @Nullable String unfinished;

    FileRecords(Path file, FileSource.Settings settings) throws IOException {
        this.file = file;
        this.settings = settings;
        this.metadata = settings.metadata().of(file);
        this.rowEnd = (into, rowKind) -> {
            metadata.append(into);
            into.endRow(rowKind);
        };
        this.stored = new ReadBytes(Files.newInputStream(file));
        FileText text = open(file, stored, settings.format().charset());
        this.in = text.utf8();
        this.charset = text.charset();
        FileFormat.Reading reading = begin();
        this.framing = reading.framing();
        this.decoder = reading.decoder();
        this.head = reading.head();
    }

    /** @param charset null if the bytes are read as they are */
    private static FileText open(Path file, ReadBytes stored, @Nullable Charset charset) throws IOException {
        InputStream text = StoredFile.open(file, stored);
        try {
            return charset == null ? new FileText(text, StandardCharsets.UTF_8) : FileText.of(text, charset);
        } catch (IOException e) {
            text.close();
            throw e;
        }
    }

    private FileFormat.Reading begin() throws IOException {
        try {
            while (end < FileFormat.HEAD_BYTES && !ended) {
                fill();
            }
            return settings.format().begin(bytes, start, end, ended);
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /** Steps to the next record; false if there is none. An end that comes too early is a record too, the last one. */
    @Override
    public boolean next() throws IOException {
        int behind = framing.next(bytes, start, end, ended);
        while (behind < 0 && !ended) {
            fill();
            behind = framing.next(bytes, start, end, ended);
        }
        start = behind < 0 ? end : behind;
        boolean isUnfinished = behind < 0 && unfinished == null && framing.unfinished() != null;
        if (isUnfinished) {
            unfinished = framing.unfinished();
        }
        if (behind < 0 && !isUnfinished) {
            return false;
        }
        count++;
        textEnd = passed + (isUnfinished ? end : framing.end());
        return true;
    }

    private void fill() throws IOException {
        if (start > 0) {
            System.arraycopy(bytes, start, bytes, 0, end - start);
            end -= start;
            passed += start;
            start = 0;
        }
        if (end == bytes.length) {
            if (end > MAX_BUFFER_BYTES) {
                throw new IOException("a line of more than " + MAX_BUFFER_BYTES + " bytes");
            }
            bytes = Arrays.copyOf(bytes, bytes.length * 2);
        }
        int wanted = bytes.length - end;
        int read = in.readNBytes(bytes, end, wanted);
        end += read;
        ended = read < wanted;
        settings.columns().search(file, settings.format(), bytes, start, end);
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public long textEnd() {
        return textEnd;
    }

    @Override
    public FileNote noted(FileNote before) {
        return before.read(stored.count(), stored.sum(), count, textEnd, ended && start == end);
    }

    @Override
    public int size() {
        return unfinished == null ? framing.end() - framing.start() : 0;
    }

    @Override
    public void decode(BatchBuilder into) throws DecodeException {
        if (unfinished != null) {
            throw new DecodeException(unfinished);
        }
        if (count <= head.size()) {
            String reason = head.get((int) count - 1);
            if (!reason.isEmpty()) {
                throw new DecodeException(reason);
            }
            return;
        }
        if (size() > Limits.MAX_EVENT_BYTES) {
            throw new DecodeException("more than " + Limits.MAX_EVENT_BYTES + " bytes: " + size());
        }
        decoder.decode(bytes, framing.start(), framing.end(), into, rowEnd);
    }

    @Override
    public DeadLetter letter(String reason) {

        return new DeadLetter(
                Arrays.copyOfRange(bytes, framing.start(), framing.start() + size()),
                file.toString(),
                -1,
                framing.line(),
                metadata.modifiedMillis(),
                FileText.explained(reason, charset, settings.formatName()));
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
