package io.millrace.flinksql;

import io.millrace.plan.spec.ExtraAggregate;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.module.Module;

/** Makes the planner know the {@link ExtraAggregate} functions that statements have used. They are not listed among its functions. */
final class ExtraAggregateModule implements Module {
    private static final String NAME = "millrace";

    private final TableEnvironment environment;
    private final Set<String> names = new HashSet<>();

    public ExtraAggregateModule(TableEnvironment environment) {
        this.environment = environment;
    }

    /** Returns the name to call the function by. */
    String declare(ExtraAggregate function) {
        if (names.isEmpty()) {
            environment.loadModule(NAME, this);
        }
        names.add(function.plannedName());
        return function.plannedName();
    }

    @Override
    public Set<String> listFunctions(boolean includeHiddenFunctions) {
        return includeHiddenFunctions ? Set.copyOf(names) : Set.of();
    }

    @Override
    public Optional<FunctionDefinition> getFunctionDefinition(String name) {
        return ExtraAggregate.parse(name).map(ExtraAggregateSignature::new);
    }
}
