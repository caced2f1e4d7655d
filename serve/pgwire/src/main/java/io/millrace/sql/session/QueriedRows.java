package io.millrace.sql.session;

import io.millrace.optimizer.logical.Lists;
import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.postgres.value.Type;
import io.millrace.serve.table.ReadPoint;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.edit.Operands;
import io.millrace.sql.edit.PlainQuery;
import io.millrace.sql.edit.WritePlan;
import io.millrace.sql.edit.WriteRows;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.ScanSelections;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes a write as a {@linkplain PreparedQuery query}, with the same dialect, cached plans and access paths. */
record QueriedRows(Session session, WritePlan plan, ReadPoint point, Operands operands) implements WriteRows {
    /** Fills in the types of the parameters that the binder can tell. */
    static void inferTypes(Session session, WritePlan plan, List<@Nullable SqlType> known) {
        ClientTypes clients = session.tables().clientTypes();
        for (PlainQuery query : Stream.concat(
                        Stream.of(PlainQuery.of(plan)), PlainQuery.ofConflicts(plan, List.of()).stream())
                .toList()) {
            ReadPlan planned = describe(session, query, known);
            if (planned == null) {
                continue;
            }
            BiConsumer<List<Token>, IntFunction<String>> infer = (tokens, typeOf) -> tokens.stream()
                    .filter(token -> token.kind() == Token.Kind.PARAMETER && known.get(token.parameter()) == null)
                    .forEach(token -> {
                        SqlType type = SqlType.forClients(typeOf.apply(token.parameter()), clients);
                        known.set(token.parameter(), new SqlType(type.base(), type.isArray(), 0, 0));
                    });
            query.rows().stream()
                    .flatMap(List::stream)
                    .filter(cell -> cell.position() < 0)
                    .forEach(cell -> infer.accept(
                            cell.expression(),
                            parameter -> plan.rules()
                                    .descriptor()
                                    .columns()
                                    .get(cell.column())
                                    .type()));
            infer.accept(
                    query.tokens(),
                    parameter -> planned.parameterType(parameter).sql());
        }
    }

    /** Null if it is left to DuckDB. */
    private static @Nullable ReadPlan describe(Session session, PlainQuery query, List<@Nullable SqlType> known) {
        QueryPlanner planner = new QueryPlanner(session, query.tokens(), known);
        try {
            return planner.applies() ? planner.describe() : null;
        } catch (SqlFailure refused) {
            return null;
        }
    }

    private PreparedQuery prepare(PlainQuery query) {
        return new PreparedQuery(
                session, query.tokens(), new ArrayList<>(operands.parameters().types()));
    }

    @Override
    public Rows rows() {
        return compute(
                PlainQuery.of(plan),
                false,
                selections -> run(
                        plan.query(),
                        selections,
                        operands.parameters().types(),
                        operands.parameters().values()));
    }

    /** A parameter that is only assigned to a column is not in the query, and must not cause a new plan. */
    private static List<@Nullable String> onlyUsed(List<@Nullable String> texts, PlainQuery query) {
        List<@Nullable String> used = new ArrayList<>(Collections.nCopies(texts.size(), null));
        for (Token token : query.tokens()) {
            if (token.kind() == Token.Kind.PARAMETER) {
                used.set(token.parameter(), texts.get(token.parameter()));
            }
        }
        return used;
    }

    private Rows compute(PlainQuery query, boolean isOfConflicts, Function<ScanSelections, Rows> asText) {
        Operands.Parameters given = operands.parameters();
        PreparedQuery prepared = prepare(query);
        List<@Nullable String> texts = prepared.texts(given.values());
        List<@Nullable String> used = onlyUsed(texts, query);
        QueryPlanner.Choice planned = prepared.bound(planner -> planner.choose(used));
        if (planned == null && !plan.readsOthers()) {
            planned = prepared.boundIfByKey(
                    used,
                    session.contextOfOnly(point),
                    plan.rules().descriptor().name());
        }
        QueryContext context =
                planned == null || plan.readsOthers() ? session.context(point) : session.contextOfOnly(point);
        Optional<UnaryOperator<Rows>> assignment = planned == null
                ? Optional.empty()
                : query.assignment(Lists.map(planned.plan().bound().types(), Type::sql), operands, session.functions());
        if (planned != null && assignment.isPresent()) {
            return assignment
                    .get()
                    .apply(prepared.run(planned, used, planned.plan().columnsFor(ClientTypes.TEXT), context));
        }
        return prepared.checked(
                asText.apply(prepared.selections(texts, context)), plan.expressions(isOfConflicts), texts);
    }

    @Override
    public Rows updates(List<WriteRows.Conflict> conflicts) {
        return compute(
                PlainQuery.ofConflicts(plan, conflicts).orElseThrow(), true, selections -> updatesAsText(conflicts));
    }

    private Rows updatesAsText(List<WriteRows.Conflict> conflicts) {
        List<SqlType> types = new ArrayList<>(operands.parameters().types());
        List<@Nullable Object> values = new ArrayList<>(operands.parameters().values());

        List<Token> query = plan.conflictQuery(conflicts, (value, type) -> {
            types.add(type);
            values.add(value);
            return new Token(Token.Kind.PARAMETER, String.valueOf(values.size()), -1);
        });
        return run(query, ScanSelections.NONE, types, values);
    }

    private Rows run(List<Token> query, ScanSelections selections, List<SqlType> types, List<@Nullable Object> values) {
        return session.database().runStrictly(Arguments.bind(query, types, values), selections, session.context(point));
    }
}
