package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.concat;

import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.postgres.syntax.Write;
import io.millrace.serve.table.ReadPoint;
import io.millrace.sql.edit.ChangeBuilder;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.edit.TableView;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteRows;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An INSERT, UPDATE or DELETE of an editable table. It follows the table's definition. */
final class PreparedWrite implements Prepared {
    private static final Set<String> VERBS = Set.of("insert", "update", "delete");
    private static final Set<String> AFTER_WITH =
            Set.of("insert", "update", "delete", "select", "values", "table", "from");
    private static final String TRUNCATE = "TRUNCATE";
    private static final PlanCache.Fact<BitSet> PARAMETERS = new PlanCache.Fact<>("parameters");

    private final Session session;
    private final Writes writes;
    private final List<Token> tokens;
    private final QuerySyntax syntax;
    private final Write write;
    private final String verb;
    private final List<@Nullable SqlType> declared;
    private final List<SqlType> types;
    private Planned planned;

    /** For one definition of the table. A part is null if the plan has no such query. */
    private record Planned(
            WritePlan plan,
            ZoneId zone,
            @Nullable Part rows,
            @Nullable Part updates,
            @Nullable Part returning) {
        Stream<Part> parts() {
            return Stream.of(rows, updates, returning).filter(Objects::nonNull);
        }
    }

    /** One of its queries. */
    private final class Part {
        private final QueryPlanner planner;
        private final BitSet parameters = new BitSet();

        Part(QuerySyntax query, List<@Nullable SqlType> known) {
            this.planner = new QueryPlanner(session, tokens, query, known);
            if (!known.isEmpty()) {
                parameters.or(planner.cached().get(PARAMETERS, () -> parametersOf(query.tokens())));
            }
        }

        /** The parameters that only other parts have must not cause a new plan. */
        QueryPlanner.Choice choose(List<@Nullable Object> arguments) {
            List<@Nullable Object> used = new ArrayList<>(arguments);
            for (int i = parameters.nextClearBit(0); i < used.size(); i = parameters.nextClearBit(i + 1)) {
                used.set(i, null);
            }
            return planner.choose(QueryPlanner.texts(used, types));
        }
    }

    PreparedWrite(Session session, Writes writes, List<Token> tokens, List<@Nullable SqlType> declared) {
        this(session, writes, tokens, declared, false);
    }

    private PreparedWrite(
            Session session, Writes writes, List<Token> tokens, List<@Nullable SqlType> declared, boolean truncates) {
        Token nested = nestedWrite(commonTables(new Tokens(tokens)));
        if (nested != null) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "a write inside WITH is not supported",
                    "Send the writes as separate statements between BEGIN and COMMIT.",
                    nested.start());
        }
        this.session = session;
        this.writes = writes;
        this.tokens = tokens;
        this.syntax = new QuerySyntax(tokens);
        this.write = syntax.write();
        this.verb = truncates ? TRUNCATE : write.verb().name();
        this.declared = PreparedQuery.withParameters(tokens, declared);
        this.planned = plan(table().rules());
        List<@Nullable SqlType> known = new ArrayList<>(this.declared);
        planned.parts().forEach(part -> part.planner.inferTypes(known));
        this.types = PreparedQuery.orText(known);
    }

    /** Empties one table, whatever refers to it. */
    static void truncate(Session session, Writes writes, String table) {
        new PreparedWrite(
                        session,
                        writes,
                        Statements.words("delete from public." + Token.identifier(table)),
                        List.of(),
                        true)
                .run(List.of())
                .close();
    }

    /** Whether a statement is one, perhaps after WITH. */
    static boolean matches(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        return nestedWrite(commonTables(tokens)) != null
                || VERBS.contains(tokens.peek().text());
    }

    private static List<Token> commonTables(Tokens tokens) {
        return tokens.peek().is("with") ? tokens.until(AFTER_WITH) : List.of();
    }

    private static @Nullable Token nestedWrite(List<Token> with) {
        for (int i = 2; i < with.size(); i++) {
            if (VERBS.contains(with.get(i).text())
                    && with.get(i - 1).is("(")
                    && with.get(i - 2).isAny("as", "materialized")) {
                return with.get(i);
            }
        }
        return null;
    }

    private static BitSet parametersOf(List<Token> query) {
        BitSet positions = new BitSet();
        query.stream().filter(Statements::isParameter).forEach(token -> positions.set(Statements.position(token)));
        return positions;
    }

    private ProjectEdits.EditableTable table() {
        String name = session.names().relation(write.table().path());
        Write.Insert insert = write.insert();
        Write.OnConflict onConflict = insert == null ? null : insert.onConflict();
        return onConflict != null && onConflict.updates()
                ? writes.table(verb, name, Privilege.INSERT, Privilege.UPDATE)
                : writes.table(verb, name, Privilege.valueOf(verb));
    }

    private Planned plan(TableRules rules) {
        ZoneId zone = session.settings().zone();
        WritePlan plan = new WritePlan(syntax, write, rules, declared, zone);
        return new Planned(
                plan,
                zone,
                part(plan.rows()),
                part(plan.updates()),
                plan.returning().map(query -> new Part(query, declared)).orElse(null));
    }

    private @Nullable Part part(WritePlan.@Nullable Values values) {
        return values == null || values.query() == null ? null : new Part(values.query(), declared);
    }

    private Planned planned(TableRules rules) {
        if (!planned.plan.rules().equals(rules)
                || !planned.zone.equals(session.settings().zone())) {
            planned = plan(rules);
        }
        return planned;
    }

    @Override
    public List<SqlType> parameterTypes() {
        return types;
    }

    @Override
    public boolean givesRows() {
        return !write.returning().value().isEmpty();
    }

    @Override
    public List<ResultColumn> columns() {
        Part returning = givesRows() ? planned(table().rules()).returning : null;
        return returning == null ? List.of() : QueryPlanner.columns(returning.planner.describe(), types);
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return givesRows() ? Rows.later(columns(), () -> write(arguments)) : write(arguments);
    }

    /** Starts again for as long as other transactions commit changes to its rows before it has locked them. */
    private Rows write(List<@Nullable Object> arguments) {
        ProjectEdits.EditableTable table = table();
        TableRules rules = writes.begin(verb, table);
        Planned now = planned(rules);
        while (true) {
            Run run = new Run(now, table, arguments);
            TableView view = writes.view(rules, run.point);
            WriteSet changes = new ChangeBuilder(now.plan, view, session.functions()).build(run);
            if (writes.lock(changes, view, table)) {
                boolean deletes = write.verb() == Write.Verb.DELETE;
                String tag = verb.equals(TRUNCATE)
                        ? "TRUNCATE TABLE"
                        : verb
                                + (write.insert() == null ? " " : " 0 ")
                                + (deletes
                                        ? changes.deletedCount()
                                        : changes.inserted().size());
                Rows result = now.returning == null
                        ? Rows.done(tag)
                        : run.returned(now.returning, deletes ? changes.deleted(view) : changes.inserted(), tag);
                if (verb.equals(TRUNCATE)) { // it empties the tables that refer to this one too
                    writes.pending().add(changes, view, verb, tag);
                } else {
                    writes.foreignKeys().add(changes, view, verb, tag);
                }
                return result;
            }
        }
    }

    /** One attempt. All its queries are planned before any runs, and read the tables at one point. */
    private final class Run implements WriteRows {
        private final Planned now;
        private final List<@Nullable Object> arguments;
        private final Map<Part, QueryPlanner.Choice> choices = new HashMap<>();
        private final boolean readsOthers;
        private final ReadPoint point;

        Run(Planned now, ProjectEdits.EditableTable table, List<@Nullable Object> arguments) {
            this.now = now;
            this.arguments = arguments;
            now.parts().forEach(part -> choices.put(part, part.choose(arguments)));
            String own = table.descriptor().name();
            List<String> others = choices.values().stream()
                    .flatMap(choice -> choice.tables().stream())
                    .filter(name -> !name.equals(own) && !name.equals(WriteQuery.GIVEN))
                    .toList();
            this.readsOthers = !others.isEmpty();
            ReadPoint ofTable = writes.read(table);
            this.point = readsOthers ? session.read(concat(session.names().in(tokens), others)) : ofTable;
        }

        private Rows start(Part part, GivenRows given) {
            QueryPlanner.Choice choice = Objects.requireNonNull(choices.get(part));
            return part.planner.run(
                    choice,
                    Explain.NO,
                    QueryPlanner.columns(choice.plan(), types),
                    readsOthers || choice.plan().readsCatalog() ? session.context(point) : session.contextOfOnly(point),
                    given);
        }

        @Override
        public Rows rows() {
            return arranged(now.rows, now.plan.rows(), GivenRows.NONE);
        }

        @Override
        public Rows updates(List<Conflict> conflicts) {
            return arranged(
                    now.updates,
                    Objects.requireNonNull(now.plan.updates()),
                    new GivenRows(conflicts.stream().map(Conflict::both).toList()));
        }

        private Rows arranged(@Nullable Part part, WritePlan.Values values, GivenRows given) {
            Rows computed =
                    part == null ? Rows.of(List.of(), Collections.singletonList(new Object[0])) : start(part, given);
            return new Rows() {
                private Iterator<List<WritePlan.Cell>> rest = Collections.emptyIterator();
                private @Nullable Object @Nullable [] current;

                @Override
                public List<ResultColumn> columns() {
                    return List.of();
                }

                @Override
                public @Nullable Object @Nullable [] next() {
                    session.checkCanceled();
                    if (!rest.hasNext()) {
                        current = computed.next();
                        rest = values.cells().iterator();
                    }
                    if (current == null) {
                        return null;
                    }
                    List<WritePlan.Cell> cells = rest.next();
                    @Nullable Object[] row = new Object[cells.size()];
                    for (int i = 0; i < row.length; i++) {
                        row[i] = cells.get(i).of(current, arguments);
                    }
                    return row;
                }

                @Override
                public void close() {
                    computed.close();
                }
            };
        }

        /** All rows are computed at once, so that an error in one of them fails the write. */
        Rows returned(Part returning, Collection<String> written, String tag) {
            List<@Nullable Object[]> given = new ArrayList<>();
            written.forEach(
                    json -> given.add(now.plan.rules().encoding().decode(json.getBytes(StandardCharsets.UTF_8))));
            List<@Nullable Object[]> all = new ArrayList<>();
            try (Rows rows = start(returning, new GivenRows(given))) {
                for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                    all.add(row);
                }
                return new Rows.Listed(rows.columns(), all.iterator(), tag);
            }
        }
    }
}
