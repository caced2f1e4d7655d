package io.millrace.sql.session;

import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.copy.CopyReader;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code COPY … FROM STDIN} into an editable table. It inserts all rows or none. */
public final class CopyIn implements Prepared {

    private static final String VERB = "COPY";

    private final Session session;
    private final Writes writes;
    private final String name;
    private final List<Token> listed;
    private final CopyOptions options;

    /** @param listed the names of the columns in the data; empty for all */
    CopyIn(Session session, Writes writes, String name, List<Token> listed, CopyOptions options) {
        this.session = session;
        this.writes = writes;
        this.name = name;
        this.listed = listed;
        this.options = options;
    }

    public CopyOptions options() {
        return options;
    }

    /** Only checks that the client may write; {@link #load} does that. */
    @Override
    public Rows run(List<@Nullable Object> arguments) {
        writes.table(VERB, name);
        session.requireWritable(VERB);
        return Rows.done(VERB);
    }

    /**
     * Takes the rows, and returns the command tag. It holds no lock of its own while it waits for the client.
     *
     * @param request asks the client for data with so many columns
     */
    public String load(IntFunction<InputStream> request) throws IOException {
        ProjectEdits.EditableTable table = writes.table(VERB, name);
        TableDescriptor descriptor = table.present().descriptor();
        List<TableColumn> all = descriptor.columns();
        int[] places = (listed.isEmpty() ? all : WritePlan.resolve(listed, descriptor))
                .stream().mapToInt(all::indexOf).toArray();
        List<ResultColumn> columns =
                IntStream.of(places).mapToObj(SqlTable.columns(descriptor)::get).toList();
        CopyReader reader = new CopyReader(
                options, descriptor.name(), columns, session.settings().zone());
        WriteSet changes = new WriteSet(descriptor);
        writes.pending().giveUpTurn();
        reader.read(request.apply(places.length), values -> {
            session.checkCanceled();
            @Nullable Object[] row = new Object[all.size()];
            for (int i = 0; i < places.length; i++) {
                row[places[i]] = values[i];
            }
            changes.insert(row);
        });
        writes.begin(VERB, writes.table(VERB, name));
        List<Token> named = List.of(new Token(Token.Kind.QUOTED_NAME, descriptor.name(), -1));
        TableMoment read;
        do {
            read = Writes.momentOf(descriptor, session.read(named));
        } while (!writes.lock(changes, read, table));
        String tag = VERB + " " + changes.inserted().size();
        writes.pending().add(changes, read, VERB, tag);
        return tag;
    }
}
