package io.millrace.sql.session;

import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.edit.WriteSyntax;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An INSERT, UPDATE or DELETE of an editable table. It is planned each time it runs, for the table's definition at that time. */
final class PreparedWrite implements Prepared {

    private final Session session;
    private final Writes writes;
    private final WriteSyntax syntax;
    private final List<SqlType> types;

    PreparedWrite(Session session, Writes writes, List<Token> tokens, List<@Nullable SqlType> declared) {
        this.session = session;
        this.writes = writes;
        this.syntax = new WriteSyntax(tokens);
        WritePlan plan = new WritePlan(syntax, table().descriptor(), declared);
        List<@Nullable SqlType> all = new ArrayList<>(declared);
        List<List<Token>> queries = new ArrayList<>(List.of(query(plan, declared)));
        if (syntax.returnsRows()) {
            queries.add(plan.returning());
        }
        List<SqlType> found = List.of();
        for (List<Token> query : queries) {
            found = new PreparedQuery(session, query, all).parameterTypes();
            all = new ArrayList<>(found);
        }
        this.types = found;
    }

    private ProjectEdits.EditableTable table() {
        return writes.table(syntax.verb(), syntax.table());
    }

    private List<Token> query(WritePlan plan, List<@Nullable SqlType> declared) {
        return plan.query(
                source -> new PreparedQuery(session, source, declared).columns().size());
    }

    private WritePlan plan(TableDescriptor table) {
        return new WritePlan(syntax, table, new ArrayList<>(types));
    }

    @Override
    public List<SqlType> parameterTypes() {
        return types;
    }

    @Override
    public boolean givesRows() {
        return syntax.returnsRows();
    }

    @Override
    public List<ResultColumn> columns() {
        return givesRows()
                ? new PreparedQuery(session, plan(table().descriptor()).returning(), new ArrayList<>(types)).columns()
                : List.of();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return givesRows() ? Rows.later(columns(), () -> write(arguments)) : write(arguments);
    }

    /** Starts again for as long as other transactions commit changes to its rows before it has locked them. */
    private Rows write(List<@Nullable Object> arguments) {
        ProjectEdits.EditableTable table = table();
        writes.begin(syntax.verb(), table);
        while (true) {
            TableDescriptor descriptor = table.present().descriptor();
            WritePlan plan = plan(descriptor);
            List<Token> query = Arguments.bind(query(plan, new ArrayList<>(types)), types, arguments);
            List<Token> returning = givesRows() ? Arguments.bind(plan.returning(), types, arguments) : List.of();
            List<Token> named = new ArrayList<>(query);
            named.addAll(returning);
            named.add(new Token(Token.Kind.QUOTED_NAME, descriptor.name(), -1));
            ReadPoint point = session.read(named);
            TableMoment read = Writes.momentOf(descriptor, point);
            WriteSet changes;
            try (Rows rows = session.database().runStrictly(query, session.context(point))) {
                changes = plan.changes(rows, read, writes.pending());
            }
            if (writes.lock(changes, read, table)) {
                String tag = plan.tag(changes);
                Rows result = givesRows() ? returned(returning, changes, point, read, tag) : Rows.done(tag);
                writes.pending().add(changes, read, syntax.verb(), tag);
                return result;
            }
        }
    }

    /** All rows are computed at once, so that an error in one of them fails the write. */
    private Rows returned(List<Token> query, WriteSet changes, ReadPoint point, TableMoment read, String tag) {
        Scannable written = Scannable.of(
                read.descriptor(), syntax.deletes() ? changes.deleted(read, writes.pending()) : changes.inserted());
        List<@Nullable Object[]> all = new ArrayList<>();
        try (Rows rows = session.database().run(query, session.context(point).replacing(written))) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                all.add(row);
            }
            return new Rows.Listed(rows.columns(), all.iterator(), tag);
        }
    }
}
