package io.millrace.flinksql;

import io.millrace.plan.spec.RecursionFunction;
import io.millrace.planner.text.SqlDialect;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.types.logical.RowType;

/** Makes the planner know the {@link RecursionFunction}s that statements have used. They are not listed among its functions. */
final class RecursionModule implements Module {
    private static final String NAME = "millrace-recursion";

    private final TableEnvironment environment;
    private final Map<String, FunctionDefinition> functions = new HashMap<>();

    public RecursionModule(TableEnvironment environment) {
        this.environment = environment;
    }

    /** Returns the identifier to call the function by. The same table with the same columns always gets the same one. */
    String declare(RecursionFunction.Role role, String table, RowType columns) {
        if (functions.isEmpty()) {
            environment.loadModule(NAME, this);
        }
        UUID id =
                UUID.nameUUIDFromBytes((table + " " + columns.asSerializableString()).getBytes(StandardCharsets.UTF_8));
        RecursionFunction part = new RecursionFunction(role, Long.toHexString(id.getLeastSignificantBits()));
        String name = part.plannedName();
        functions.put(
                name,
                switch (role) {
                    case ALL, DISTINCT -> new RecursionSignatures.BothTerms(part);
                    case ROWS, WORKING -> new RecursionSignatures.Rows(part, DataTypes.of(columns));
                });
        return SqlDialect.FLINK.quoted(name);
    }

    @Override
    public Set<String> listFunctions(boolean includeHiddenFunctions) {
        return includeHiddenFunctions ? Set.copyOf(functions.keySet()) : Set.of();
    }

    @Override
    public Optional<FunctionDefinition> getFunctionDefinition(String name) {
        return Optional.ofNullable(functions.get(name.toLowerCase(Locale.ROOT)));
    }
}
