package io.millrace.planner.functions;

import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelFunction;
import io.millrace.planner.postgres.lexer.Token;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.module.Module;

/** Makes the planner know each {@link Kernel} by its planned name. They are not listed among its functions. */
public final class KernelModule implements Module {
    private static final String NAME = "postgres";

    private final Set<String> names = new HashSet<>();

    /** Declares those that these tokens call. */
    public void declare(List<Token> tokens, TableEnvironmentInternal environment) {
        for (Token token : tokens) {
            if (token.kind() == Token.Kind.QUOTED_IDENTIFIER
                    && Kernel.parse(token.value()).isPresent()) {
                if (names.isEmpty()) {
                    environment.loadModule(NAME, this);
                }
                names.add(token.value());
            }
        }
    }

    @Override
    public Set<String> listFunctions(boolean includeHiddenFunctions) {
        return includeHiddenFunctions ? Set.copyOf(names) : Set.of();
    }

    @Override
    public Optional<FunctionDefinition> getFunctionDefinition(String name) {
        return Kernel.parse(name).map(KernelFunction::new);
    }
}
