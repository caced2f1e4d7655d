package io.millrace.sql.policy;

import io.millrace.base.RowPolicy;
import io.millrace.planner.ReadDefinitions;
import io.millrace.serve.store.Index;
import io.millrace.serve.table.PermittedRows;
import io.millrace.serve.table.PolicyEvaluator;
import io.millrace.serve.table.PolicyReader;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Evaluates the policies of the served tables with the functions, types and views of one catalog. */
public final class SqlPolicies implements PolicyEvaluator {
    private final ServedTables tables;
    private final Supplier<ReadDefinitions> definitions;
    private final InstantSource clock;
    private volatile @Nullable State state;

    /** What holds until a table, an index or a policy changes. */
    record State(long revision, RowPolicies policies, PolicyBinder binder, Map<TableDescriptor, Boolean> validity) {
        boolean isValid(TableDescriptor table) {
            return validity.computeIfAbsent(
                    table,
                    first -> policies.byTable().getOrDefault(table.name(), List.of()).stream()
                            .allMatch(policy -> binder.problem(table, policy).isEmpty()));
        }
    }

    /** @param definitions always gives the same; it is not called unless there are policies */
    public SqlPolicies(ServedTables tables, Supplier<ReadDefinitions> definitions) {
        this(tables, definitions, InstantSource.system());
    }

    public SqlPolicies(ServedTables tables, Supplier<ReadDefinitions> definitions, InstantSource clock) {
        this.clock = clock;
        this.tables = tables;
        this.definitions = definitions;
    }

    Instant now() {
        return clock.instant();
    }

    ServedTables tables() {
        return tables;
    }

    @SuppressWarnings("ReferenceEquality") // each change of a stream asks
    boolean isCurrent(State known) {
        return known.revision == tables.revision()
                && known.policies == tables.policies()
                && tables.policyEvaluator() == this;
    }

    State state() {
        State known = state;
        if (known == null || !isCurrent(known)) {
            RowPolicies policies = tables.policies();
            known = new State(
                    tables.revision(),
                    policies,
                    new PolicyBinder(
                            definitions.get(),
                            name -> tables.find(name).map(ServedTable::descriptor),
                            this::indexesOf,
                            policies.byTable()),
                    new ConcurrentHashMap<>());
            state = known;
        }
        return known;
    }

    private List<Index> indexesOf(TableDescriptor table) {
        return tables.find(table.name())
                .filter(found -> found.descriptor().equals(table))
                .map(found -> found.moment().indexes())
                .orElse(List.of());
    }

    @Override
    public @Nullable PermittedRows rowsOf(TableDescriptor table, PolicyReader reader) {
        return new Evaluation(this, reader).rowsOf(table);
    }

    @Override
    public Optional<String> problem(TableDescriptor table, RowPolicy policy) {
        return state().binder.problem(table, policy);
    }
}
