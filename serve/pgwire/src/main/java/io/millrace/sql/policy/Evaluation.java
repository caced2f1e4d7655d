package io.millrace.sql.policy;

import io.millrace.base.RowPolicy;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.table.PermittedRows;
import io.millrace.serve.table.PolicyReader;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.exec.RowTest;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.table.TableAccess;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One evaluation of a table's policies for a reader, and of the policies of the tables that they read. */
final class Evaluation {
    private static final Duration MAX_CLOCK_AGE = Duration.ofSeconds(1);

    private final SqlPolicies owner;
    private final SqlPolicies.State state;
    private final PolicySession session;
    private final Map<ServedTable, Long> sequences = new HashMap<>();
    private final Map<String, Optional<Result>> results = new HashMap<>();
    private boolean readsClock;

    /** Whether a subquery has needed policies that cannot be enforced. */
    private boolean isBroken;

    Evaluation(SqlPolicies owner, PolicyReader reader) {
        this.owner = owner;
        this.state = owner.state();
        this.session = new PolicySession(reader, owner.now().truncatedTo(ChronoUnit.MICROS));
    }

    /** See {@link PolicyEvaluator#rowsOf}. */
    @Nullable
    PermittedRows rowsOf(TableDescriptor table) {
        Result result = evaluate(table);
        return isBroken
                        || (result.rows.equals(RowSet.NONE)
                                && result.policies.stream().allMatch(RowPolicy::restrictive))
                ? null
                : result;
    }

    private Result evaluate(TableDescriptor table) {
        List<RowPolicy> own = state.policies().of(table.name(), session.reader());
        Optional<Result> known = results.putIfAbsent(table.name(), Optional.empty());
        if (known != null && known.isPresent()) {
            return known.get();
        }
        if (own == null || known != null || !state.isValid(table)) {
            isBroken = true;
            return new Result(table, List.of(), RowSet.NONE);
        }
        RowSet rows = RowSet.connect(
                true,
                List.of(false, true),
                restrictive -> RowSet.connect(
                        restrictive,
                        own.stream()
                                .filter(policy -> policy.restrictive() == restrictive)
                                .toList(),
                        policy -> evaluate(table, policy)));
        Result result = new Result(table, own, rows);
        results.put(table.name(), Optional.of(result));
        return result;
    }

    private RowSet evaluate(TableDescriptor table, RowPolicy policy) {
        return RowSet.connect(
                false,
                Stream.concat(Stream.of(policy), policy.anyOf().stream())
                        .filter(each -> each.appliesTo(session.reader().user()))
                        .toList(),
                each -> evaluate(state.binder().bind(table, each)));
    }

    private RowSet evaluate(BoundCondition condition) {
        if (condition instanceof BoundCondition.Connected connected) {
            return RowSet.connect(connected.isAnd(), connected.parts(), this::evaluate);
        }
        RowTest test = ((BoundCondition.Test) condition).test();
        boolean hasClock = !Collections.disjoint(test.sessionFunctions(), PolicySession.CLOCKS);
        readsClock |= hasClock;
        RowTest.Run run = test.start(session, this::open).orElse(null);
        if (run == null || test.columns().isEmpty()) {
            return run != null && run.test(position -> null) ? RowSet.ALL : RowSet.NONE;
        }
        Restriction candidates = run.candidates();
        return candidates.alternatives().isEmpty()
                ? RowSet.NONE
                : new RowSet(
                        run::test,
                        candidates,
                        test.columns(),
                        hasClock ? List.of(run.identity(), session.now()) : run.identity());
    }

    /** A table that lacks rows could admit a reader through {@code NOT EXISTS}. */
    private TableAccess open(String name, TableDescriptor table) {
        ServedTable served = owner.tables()
                .find(table.name())
                .filter(found -> found.descriptor().equals(table))
                .orElse(null);
        TableMoment moment = served == null ? null : served.moment();
        if (served == null
                || moment == null
                || !moment.isSettled()
                || owner.tables().isIncomplete(moment)) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "A table that a row policy reads is still loading.",
                    "Try again in a moment.",
                    null);
        }
        sequences.putIfAbsent(served, moment.sequence());
        boolean isFiltered =
                !ReadCatalog.isReadAsOwner(name) && state.policies().byTable().containsKey(table.name());
        return new TableAccess(
                moment, isFiltered ? RowCondition.of(evaluate(table)) : RowCondition.ALL, (same, where) -> null);
    }

    private final class Result implements PermittedRows {
        private final TableDescriptor table;
        private final List<RowPolicy> policies;
        private final RowSet rows;

        Result(TableDescriptor table, List<RowPolicy> policies, RowSet rows) {
            this.table = table;
            this.policies = policies;
            this.rows = rows;
        }

        @Override
        public TableDescriptor table() {
            return table;
        }

        @Override
        public List<RowPolicy> policies() {
            return policies;
        }

        @Override
        public boolean test(PermittedRows.Cells row) {
            return rows.test().test(row);
        }

        @Override
        public boolean isAll() {
            return rows.equals(RowSet.ALL);
        }

        @Override
        public Restriction candidates() {
            return rows.candidates();
        }

        @Override
        public Set<Integer> columns() {
            return rows.columns();
        }

        @Override
        public boolean canChange() {
            return readsClock || !sequences.isEmpty();
        }

        @Override
        public boolean isOutdated() {
            return !owner.isCurrent(state)
                    || (readsClock
                            && Duration.between(session.now(), owner.now())
                                            .abs()
                                            .compareTo(MAX_CLOCK_AGE)
                                    > 0)
                    || sequences.entrySet().stream()
                            .anyMatch(read -> read.getKey().sequence() != read.getValue());
        }

        @Override
        public PermittedRows refreshed() {
            PermittedRows now = isOutdated() ? owner.tables().policyEvaluator().rowsOf(table, session.reader()) : this;
            if (now == null) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE, "This client's rights to the table have changed.", "Try again.", null);
            }
            return now;
        }

        @Override
        public boolean isSameAs(PermittedRows other) {
            return other instanceof Result that && rows.identity().equals(that.rows.identity());
        }
    }
}
