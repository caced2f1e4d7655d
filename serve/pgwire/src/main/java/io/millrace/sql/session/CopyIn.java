package io.millrace.sql.session;

import io.millrace.base.privileges.Privilege;
import io.millrace.optimizer.logical.Lists;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.copy.CopyReader;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.edit.TableView;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.ResultColumn;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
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
    private final List<Token> condition;

    /** @param listed the names of the columns in the data; empty for all */
    CopyIn(
            Session session,
            Writes writes,
            String name,
            List<Token> listed,
            CopyOptions options,
            List<Token> condition) {
        this.condition = condition;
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
        writes.table(VERB, name, Privilege.INSERT);
        session.requireWritable(VERB);
        return Rows.done(VERB);
    }

    /** The condition is read as that of a DELETE. */
    private Predicate<@Nullable Object[]> filter(TableRules rules) {
        if (condition.isEmpty()) {
            return row -> true;
        }
        QuerySyntax syntax = new QuerySyntax(Lists.concat(
                Statements.words(
                        "delete from " + Token.identifier(rules.descriptor().name()) + " where"),
                condition));
        QueryPlanner planner = new QueryPlanner(
                session,
                condition,
                new WritePlan(
                                syntax,
                                syntax.write(),
                                rules,
                                List.of(),
                                session.settings().zone())
                        .condition(),
                List.of());
        QueryPlanner.Choice choice = planner.choose(List.of());
        if (condition.stream().anyMatch(token -> token.is("select"))
                || choice.plan().tables().size() > 1) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "the WHERE of a COPY cannot have a subquery",
                    null,
                    condition.getFirst().start());
        }
        QueryContext context = session.contextOfOnly(new ReadPoint(Map.of(), List.of()));
        return row -> {
            try (Rows found = planner.run(
                    choice,
                    Explain.NO,
                    choice.plan().columns(),
                    context,
                    new GivenRows(Collections.singletonList(row)))) {
                return found.next() != null;
            }
        };
    }

    /**
     * Takes the rows, and returns the command tag. It locks no row while it waits for the client.
     *
     * @param request asks the client for data with so many columns
     */
    public String load(IntFunction<InputStream> request) throws IOException {
        ProjectEdits.EditableTable table = writes.table(VERB, name, Privilege.INSERT);
        TableRules rules = writes.begin(VERB, table);
        TableDescriptor descriptor = rules.descriptor();
        Predicate<@Nullable Object[]> isWanted = filter(rules);
        int[] places = (listed.isEmpty()
                        ? Lists.range(descriptor.columns().size())
                        : WritePlan.positions(listed, descriptor))
                .stream().mapToInt(Integer::intValue).toArray();
        List<ResultColumn> columns = IntStream.of(places)
                .mapToObj(
                        (options.format() == CopyOptions.Format.BINARY
                                        ? SqlTable.forClients(descriptor)
                                        : SqlTable.columns(descriptor))::get)
                .toList();
        CopyReader reader = new CopyReader(
                options, descriptor.name(), columns, session.settings().zone());
        WriteSet changes = new WriteSet(rules);
        writes.pending().giveUpTurn();
        reader.read(request.apply(places.length), values -> {
            session.checkCanceled();
            @Nullable Object[] row = rules.defaults();
            for (int i = 0; i < places.length; i++) {
                row[places[i]] = values[i];
            }
            rules.complete(row, session.functions());
            if (isWanted.test(row)) {
                changes.insert(row, session.functions());
            }
        });
        PendingWrites.requireSame(rules, writes.begin(VERB, writes.table(VERB, name, Privilege.INSERT)));
        TableView read;
        do {
            read = writes.view(rules, writes.read(table));
        } while (!writes.lock(changes, read, table));
        String tag = VERB + " " + changes.inserted().size();
        writes.foreignKeys().add(changes, read, VERB, tag);
        return tag;
    }
}
