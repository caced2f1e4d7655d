package io.millrace.sql.wire;

import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.copy.CopyWriter;
import io.millrace.sql.session.CopyIn;
import io.millrace.sql.session.CopyOut;
import io.millrace.sql.session.NamedStatements;
import io.millrace.sql.session.Prepared;
import io.millrace.sql.session.Session;
import io.millrace.sql.table.Rows;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A statement with its arguments, on its way to the client. It starts when its columns or rows are first asked for. */
final class Portal implements AutoCloseable {
    /** A text without a statement. */
    static final Prepared EMPTY = arguments -> Rows.done("");

    private final Wire wire;
    private final Session session;
    private final NamedStatements.Named named;
    private final List<@Nullable Object> arguments;
    private final Formats formats;
    private @Nullable Rows started;

    Portal(Wire wire, Session session, NamedStatements.Named named, List<@Nullable Object> arguments, Formats formats) {
        this.wire = wire;
        this.session = session;
        this.named = named;
        this.arguments = arguments;
        this.formats = formats;
    }

    private Rows rows() {
        if (started == null) {
            started = session.run(named.statement(), arguments);
        }
        return started;
    }

    /** Null if its statement gives no rows. */
    @Nullable
    Rows result() {
        return named.statement().givesRows() ? rows() : null;
    }

    void describe() throws IOException {
        describe(wire, named.statement().givesRows() ? rows().columns() : List.of(), formats);
    }

    static void describe(Wire wire, List<ResultColumn> columns, Formats formats) throws IOException {
        if (columns.isEmpty()) {
            wire.begin('n').end();
            return;
        }
        wire.begin('T').int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = columns.get(i).type();
            wire.string(columns.get(i).name()).int32(0).int16(0); // of no table
            wire.int32(type.oid()).int16(type.bytes()).int32(type.modifier()).int16(formats.isBinary(i) ? 1 : 0);
        }
        wire.end();
    }

    /**
     * @param limit after so many rows it pauses, and sooner where a subscription has no more yet; 0 for all
     * @param beforeEnd runs before the client is told that the statement is complete
     */
    void send(int limit, Runnable beforeEnd) throws IOException {
        Rows rows = rows();
        sendWarnings();
        if (named.statement() instanceof CopyOut copy) {
            complete(copy(copy.options(), rows), beforeEnd);
            return;
        } else if (named.statement() instanceof CopyIn copy) {
            complete(copy.load(columns -> requestData(copy.options(), columns)), beforeEnd);
            return;
        }
        List<ResultColumn> columns = rows.columns();
        named.requireSame(columns);
        long count = 0;
        for (Object[] row = next(rows); row != null; row = next(rows)) {
            sendRow(row, columns);
            count++;
            if (limit > 0 && (count == limit || rows.wouldWait())) {
                wire.begin('s').end();
                return;
            }
        }
        complete(rows.tag(count), beforeEnd);
    }

    private void complete(String tag, Runnable beforeEnd) throws IOException {
        beforeEnd.run();
        sendWarnings(); // a cursor starts its query when the first row is fetched
        (tag.isEmpty() ? wire.begin('I') : wire.begin('C').string(tag)).end();
    }

    private void sendWarnings() throws IOException {
        for (String warning : session.takeWarnings()) {
            wire.warning(warning);
        }
    }

    private @Nullable Object @Nullable [] next(Rows rows) throws IOException {
        if (!rows.wouldWait()) {
            return rows.next();
        }
        sendWarnings();
        wire.flush();
        session.onWarning(this::flushWarnings);
        try {
            return rows.next();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            session.onWarning(() -> {});
        }
    }

    private void flushWarnings() {
        try {
            sendWarnings();
            wire.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sendRow(@Nullable Object[] row, List<ResultColumn> columns) throws IOException {
        wire.begin('D').int16(row.length);
        for (int i = 0; i < row.length; i++) {
            if (row[i] == null) {
                wire.int32(-1);
            } else {
                byte[] value = formats.isBinary(i)
                                && !wire.encoding().converts(columns.get(i).type())
                        ? BinaryValues.write(row[i], columns.get(i).type())
                        : wire.encoding().encode(text(row[i], columns.get(i)));
                wire.int32(value.length).bytes(value);
            }
        }
        wire.end();
    }

    private String text(Object value, ResultColumn column) {
        return TextValues.write(value, column.type(), session.settings().zone());
    }

    private void beginCopy(char direction, CopyOptions options, int columns) throws IOException {
        int format = options.format() == CopyOptions.Format.BINARY ? 1 : 0;
        wire.begin(direction).int8(format).int16(columns);
        IntStream.range(0, columns).forEach(column -> wire.int16(format));
        wire.end();
    }

    private InputStream requestData(CopyOptions options, int columns) {
        try {
            beginCopy('G', options, columns);
            wire.flush();
            return new CopyData(wire);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the command tag. */
    private String copy(CopyOptions options, Rows rows) throws IOException {
        CopyWriter writer =
                new CopyWriter(options, rows.columns(), session.settings().zone());
        beginCopy('H', options, rows.columns().size());
        sendData(writer.header());
        long count = 0;
        for (Object[] row = next(rows); row != null; row = next(rows), count++) {
            sendData(writer.row(row));
        }
        sendData(writer.trailer());
        wire.begin('c').end();
        return "COPY " + count;
    }

    private void sendData(byte @Nullable [] data) throws IOException {
        if (data != null) {
            wire.begin('d').bytes(data).end();
        }
    }

    @Override
    public void close() {
        if (started != null) {
            started.close();
        }
    }
}
