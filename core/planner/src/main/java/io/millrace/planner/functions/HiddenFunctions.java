package io.millrace.planner.functions;

import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelFunction;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.module.Module;

/** Makes Flink's validator know the functions that Millrace puts into statements. They are not listed among its functions. */
public final class HiddenFunctions implements Module {
    private final TableEnvironment environment;
    private final Map<String, Supplier<FunctionDefinition>> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    public HiddenFunctions(TableEnvironment environment) {
        this.environment = environment;
    }

    /** Returns the identifier to call the function by. */
    public String declare(String name, Supplier<FunctionDefinition> definition) {
        if (byName.isEmpty()) {
            environment.loadModule("millrace", this);
        }
        byName.put(name, definition);
        return SqlDialect.FLINK.quoted(name);
    }

    /** Declares each {@link Kernel} that some tokens call. */
    public void declareKernels(List<Token> tokens) {
        tokens.stream()
                .filter(token -> token.kind() == Token.Kind.QUOTED_IDENTIFIER)
                .forEach(token -> Kernel.parse(token.value())
                        .ifPresent(kernel -> declare(token.value(), () -> new KernelFunction(kernel))));
    }

    @Override
    public Set<String> listFunctions(boolean includeHiddenFunctions) {
        return includeHiddenFunctions ? Set.copyOf(byName.keySet()) : Set.of();
    }

    @Override
    public Optional<FunctionDefinition> getFunctionDefinition(String name) {
        return Optional.ofNullable(byName.get(name)).map(Supplier::get);
    }
}
