package io.millrace.sql.session;

import io.millrace.serve.table.ReadPoint;
import io.millrace.sql.edit.ChangeBuilder;
import io.millrace.sql.edit.DirectRows;
import io.millrace.sql.edit.Operands;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.edit.TableView;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.edit.WriteSyntax;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An INSERT, UPDATE or DELETE of an editable table. It follows the table's definition. */
final class PreparedWrite implements Prepared {
    private final Session session;
    private final Writes writes;
    private final WriteSyntax syntax;
    private final List<Token> tokens;
    private final List<@Nullable SqlType> declared;
    private final List<SqlType> types;
    private @Nullable WritePlan plan;

    PreparedWrite(Session session, Writes writes, List<Token> tokens, List<@Nullable SqlType> declared) {
        this.session = session;
        this.writes = writes;
        this.syntax = new WriteSyntax(tokens);
        this.tokens = tokens;
        this.declared = declared;
        TableRules rules = table().rules();
        if (declared.stream().allMatch(Objects::nonNull)
                && tokens.stream()
                        .noneMatch(token ->
                                token.kind() == Token.Kind.PARAMETER && token.parameter() >= declared.size())) {
            this.types = declared.stream().map(Objects::requireNonNull).toList();
        } else {
            this.types = syntax.readsOthers()
                    ? inferTypes(rules)
                    : writes.parameterTypes(rules, tokens, declared, () -> inferTypes(rules));
        }
    }

    private List<SqlType> inferTypes(TableRules rules) {
        List<@Nullable SqlType> known = new ArrayList<>(declared);
        PreparedQuery.addParameters(tokens, known);
        WritePlan first = newPlan(rules, declared);
        QueriedRows.inferTypes(session, first, known);
        inferTypes(first.describingQuery(), PreparedQuery.Binding.NEVER, known);
        inferTypes(first.returning(), PreparedQuery.Binding.BY_DIALECT, known);
        return known.stream()
                .map(type -> Objects.requireNonNullElse(type, BaseType.TEXT.single()))
                .toList();
    }

    /** Fills in those of the parameters that a query has. */
    private void inferTypes(List<Token> query, PreparedQuery.Binding binding, List<@Nullable SqlType> known) {
        List<Integer> open = query.stream()
                .filter(token -> token.kind() == Token.Kind.PARAMETER)
                .map(Token::parameter)
                .filter(at -> known.get(at) == null)
                .toList();
        if (!open.isEmpty()) {
            List<SqlType> found = new PreparedQuery(session, query, known, binding).parameterTypes();
            open.forEach(at -> known.set(at, found.get(at)));
        }
    }

    private ProjectEdits.EditableTable table() {
        return writes.table(syntax.verb(), syntax.table(), syntax.privileges());
    }

    private WritePlan newPlan(TableRules rules, List<@Nullable SqlType> known) {
        return new WritePlan(
                syntax,
                rules,
                known,
                source -> new PreparedQuery(session, source, known).columns().size());
    }

    private WritePlan plan(TableRules rules) {
        if (plan == null || !plan.rules().equals(rules) || syntax.readsOthers()) {
            plan = newPlan(rules, new ArrayList<>(types));
        }
        return plan;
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
        if (!givesRows()) {
            return List.of();
        }
        WritePlan now = plan(table().rules());
        return new PreparedQuery(session, now.returning(), new ArrayList<>(types)).columns();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return givesRows() ? Rows.later(columns(), () -> write(arguments)) : write(arguments);
    }

    /** Starts again for as long as other transactions commit changes to its rows before it has locked them. */
    private Rows write(List<@Nullable Object> arguments) {
        ProjectEdits.EditableTable table = table();
        TableRules rules = writes.begin(syntax.verb(), table);
        WritePlan now = plan(rules);
        Operands operands = new Operands(
                rules,
                new Operands.Parameters(declared, types, arguments),
                session.settings().zone());
        while (true) {
            ReadPoint own = writes.read(table);
            ReadPoint point = syntax.readsOthers() ? session.read(tokens) : own;
            TableView view = writes.view(rules, point);
            WriteSet changes = new ChangeBuilder(now, view, session.functions())
                    .build(new DirectRows(
                            now,
                            operands,
                            session.functions(),
                            new QueriedRows(session, now, point, operands),
                            session::checkCanceled));
            if (writes.lock(changes, view, table)) {
                String tag = now.tag(changes);
                Rows result = givesRows()
                        ? returned(
                                now,
                                syntax.deletes() ? changes.deleted(view) : changes.inserted(),
                                point,
                                arguments,
                                tag)
                        : Rows.done(tag);
                if (syntax.verb().equals("TRUNCATE")) { // it empties the tables that refer to this one too
                    writes.pending().add(changes, view, syntax.verb(), tag);
                } else {
                    writes.foreignKeys().add(changes, view, syntax.verb(), tag);
                }
                return result;
            }
        }
    }

    /** All rows are computed at once, so that an error in one of them fails the write. */
    private Rows returned(
            WritePlan now, Collection<String> written, ReadPoint point, List<@Nullable Object> arguments, String tag) {
        List<@Nullable Object[]> all = new ArrayList<>();

        try (Rows rows = new PreparedQuery(session, now.returning(), new ArrayList<>(types))
                .run(
                        arguments,
                        planned -> session.context(point)
                                .replacing(
                                        now.rules().descriptor(),
                                        Overlay.replacing(now.rules().descriptor(), written)))) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                all.add(row);
            }
            return new Rows.Listed(rows.columns(), all.iterator(), tag);
        }
    }
}
