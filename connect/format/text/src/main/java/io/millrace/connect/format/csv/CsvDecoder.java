package io.millrace.connect.format.csv;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Utf8;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ByteSearch;
import io.millrace.data.ColumnBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes records. An event mostly is one; where it has several, as what is sent to Kafka may, each gives a row.
 */
final class CsvDecoder implements Decoder {
    private final CsvOptions options;
    private final CsvRecord fields;
    private final CsvColumns where;
    private final String[] names;
    private final int[] columns;
    private final @Nullable CsvField[] decoders;
    private final byte @Nullable [] nullLiteral;

    CsvDecoder(DecoderRequest request, CsvOptions options, CsvColumns where) {
        this.options = options;
        this.fields = new CsvRecord(options);
        this.where = where;
        int count = request.type().getFieldCount();
        this.names = request.type().getFieldNames().toArray(String[]::new);
        this.columns = request.columns().stream().mapToInt(Integer::intValue).toArray();
        this.decoders = new @Nullable CsvField[count];
        for (int i = 0; i < count; i++) {
            if (request.needed().get(i) && columns[i] >= 0) {
                decoders[i] = new CsvField(request.type().getTypeAt(i), options);
            }
        }
        String literal = options.nullLiteral();
        this.nullLiteral = literal == null ? null : literal.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        int rows = into.size();
        int start = Utf8.afterMark(bytes, from, to);
        int end = to;
        while (end > start && (bytes[end - 1] == '\n' || bytes[end - 1] == '\r')) {
            end--;
        }
        try {
            if (ByteSearch.indexOfEither(bytes, start, end, (byte) '\n', (byte) '\r') < end) {
                decodeLines(bytes, start, end, into, rowEnd);
            } else {
                decodeRecord(bytes, start, end, into, rowEnd);
            }
        } catch (DecodeException e) {
            into.truncate(rows);
            if (!options.ignoreParseErrors() || where.refusal() != null) {
                throw e;
            }
        }
    }

    /** Line breaks end records, but for those between quotes. */
    private void decodeLines(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        CsvFraming framing = new CsvFraming(options, CsvFraming.lineEnd(options, bytes, from, to));
        int next = framing.next(bytes, from, to, true);
        while (next >= 0) {
            decodeRecord(bytes, framing.start(), framing.end(), into, rowEnd);
            next = framing.next(bytes, next, to, true);
        }
    }

    private void decodeRecord(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        if (from == to || options.isComment(bytes, from, to)) {
            return;
        }
        if (where.refusal() != null) {
            throw new DecodeException(where.refusal());
        }
        int invalid = Utf8.firstInvalid(bytes, from, to);
        if (invalid < to) {
            throw Utf8.invalid(bytes, from, invalid);
        }
        fields.read(bytes, from, to);
        if (saysNothing()) {
            return;
        }
        checkCount();
        for (int i = 0; i < columns.length; i++) {
            if (columns[i] >= 0) {
                append(i, into.column(columns[i]));
            }
        }
        rowEnd.endRow(into, Batch.INSERT);
    }

    /** Whether a record is a line of spaces where more than one field is wanted, or an empty row of a spreadsheet. */
    private boolean saysNothing() {
        return where.width() > 1 && (where.padded() || fields.count() == 1) && fields.isBlank();
    }

    private void checkCount() throws DecodeException {
        int wanted = where.width();
        boolean mayEndEmpty = where.padded() || options.allowTrailingComma();
        while (mayEndEmpty && fields.count() > wanted && isEmpty(fields.count() - 1)) {
            fields.dropLast();
        }
        int count = fields.count();
        boolean tooMany = count > wanted && !options.ignoreTrailing();
        boolean tooFew = count < wanted && (!options.ignoreParseErrors() || options.failOnMissingColumns());
        if (tooMany || tooFew) {
            throw new DecodeException("not " + wanted + " fields: " + count);
        }
    }

    private boolean isEmpty(int field) {
        return fields.from(field) == fields.to(field);
    }

    private void append(int index, ColumnBuilder column) throws DecodeException {
        CsvField decoder = decoders[index];
        int field = where.positions()[index];
        if (decoder == null || field >= fields.count() || isNull(field, decoder)) {
            column.appendNull();
            return;
        }
        int size = column.size();
        try {
            decoder.append(fields.text(), fields.from(field), fields.to(field), column);
        } catch (RuntimeException e) {
            column.truncate(size);
            int length = fields.to(field) - fields.from(field);
            String text = new String(fields.text(), fields.from(field), length, StandardCharsets.UTF_8);
            if (options.ignoreParseErrors() || text.isBlank()) {
                column.appendNull();
                return;
            }
            throw decoder.wrong(text).within(names[index]);
        }
    }

    /** As in PostgreSQL, a text between quotes is a text, and without a literal an empty field is null. */
    private boolean isNull(int field, CsvField decoder) {
        int from = fields.from(field);
        int to = fields.to(field);
        if (from == to && (options.emptyStringAsNull() || !decoder.mayBeEmpty())) {
            return true;
        }
        if (nullLiteral == null) {
            return from == to && !fields.isQuoted(field) && options.quote() != CsvOptions.NONE;
        }
        return !(fields.isQuoted(field) && decoder.mayBeEmpty())
                && Arrays.equals(fields.text(), from, to, nullLiteral, 0, nullLiteral.length);
    }
}
