package io.millrace.connect.file;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecodingSource;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.Framing;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Implements {@link DecodingSource}: the events are the lines of one file, including its header if the table has one. */
final class GivenLines {
    private static final String FILE = "events";

    private final byte[] text;
    private final long modifiedMillis;
    private final FileFormat.Reading reading;
    private final FileColumns.Values metadata;
    private final BatchBuilder rows;
    private final List<SourceBatch> batches = new ArrayList<>();

    private GivenLines(byte[] text, long modifiedMillis, FileSource.Settings settings) {
        byte[] name = FILE.getBytes(StandardCharsets.UTF_8);
        this.text = text;
        this.modifiedMillis = modifiedMillis;
        this.reading = settings.format().begin(text, 0, text.length, true);
        this.metadata = new FileColumns.Values(settings.metadata(), name, name, text.length, modifiedMillis);
        this.rows = new BatchBuilder(settings.type());
    }

    static List<SourceBatch> decode(List<DecodingSource.Event> events, FileSource.Settings settings) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        long modifiedMillis = 0;
        for (DecodingSource.Event event : events) {
            if (event.key() != null || event.value() == null) {
                throw new MillraceException(ErrorCode.USAGE, "The lines of a file have no key and cannot be NULL");
            }
            text.writeBytes(event.value());
            text.write('\n');
            modifiedMillis = event.timestampMillis();
        }
        return new GivenLines(text.toByteArray(), modifiedMillis, settings).records();
    }

    private List<SourceBatch> records() {
        Framing framing = reading.framing();
        for (int at = framing.next(text, 0, text.length, true);
                at >= 0;
                at = framing.next(text, at, text.length, true)) {
            int number = batches.size();
            add(number < reading.head().size() ? reading.head().get(number) : decodeRecord());
        }
        if (framing.unfinished() != null) {
            add(framing.unfinished());
        }
        return batches;
    }

    /** Returns why the record is a dead letter; empty if it is not. */
    private String decodeRecord() {
        Framing framing = reading.framing();
        try {
            reading.decoder().decode(text, framing.start(), framing.end(), rows, (into, kind) -> {
                metadata.append(into);
                into.endRow(kind);
            });
            return "";
        } catch (DecodeException e) {
            return e.getMessage();
        }
    }

    private void add(String reason) {
        Framing framing = reading.framing();
        byte[] record = Arrays.copyOfRange(text, framing.start(), framing.end());
        List<DeadLetter> letters = reason.isEmpty()
                ? List.of()
                : List.of(new DeadLetter(record, FILE, -1, framing.line(), modifiedMillis, reason));
        int number = batches.size();
        batches.add(new SourceBatch(
                FILE,
                number,
                number + 1,
                rows.isEmpty() ? null : rows.build(),
                letters,
                modifiedMillis,
                modifiedMillis));
    }
}
