package io.millrace.planner.analysis;

import static org.apache.flink.table.functions.FunctionIdentifier.normalizeName;
import static org.apache.flink.table.functions.FunctionIdentifier.normalizeObjectIdentifier;

import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelFunction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogFunction;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.exceptions.FunctionNotExistException;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateCatalogFunctionOperation;
import org.apache.flink.table.operations.ddl.CreateTempSystemFunctionOperation;
import org.apache.flink.table.operations.ddl.DropCatalogFunctionOperation;
import org.apache.flink.table.operations.ddl.DropTempSystemFunctionOperation;
import org.jspecify.annotations.Nullable;

/**
 * The classes of functions of which a plan holds the name only: temporary ones, which the script declares, and those of a
 * catalog that the plan does not carry. Names are as {@code PlannedScript.functions} has them.
 */
public final class TemporaryFunctions {

    private final TableEnvironmentInternal environment;
    private final Map<String, String> declared = new HashMap<>();

    public TemporaryFunctions(TableEnvironmentInternal environment) {
        this.environment = environment;
    }

    /** Takes note of any statement that has run. */
    public void note(Operation operation) {
        if (operation instanceof CreateTempSystemFunctionOperation create) {
            declare(normalizeName(create.getFunctionName()), create.getCatalogFunction(), create.isIgnoreIfExists());
        } else if (operation instanceof CreateCatalogFunctionOperation create && create.isTemporary()) {
            declare(name(create.getFunctionIdentifier()), create.getCatalogFunction(), create.isIgnoreIfExists());
        } else if (operation instanceof DropTempSystemFunctionOperation drop) {
            declared.remove(normalizeName(drop.getFunctionName()));
        } else if (operation instanceof DropCatalogFunctionOperation drop && drop.isTemporary()) {
            declared.remove(name(drop.getFunctionIdentifier()));
        }
    }

    private void declare(String name, CatalogFunction function, boolean ignoreIfExists) {
        if (ignoreIfExists) {
            declared.putIfAbsent(name, function.getClassName());
        } else {
            declared.put(name, function.getClassName());
        }
    }

    private static String name(ObjectIdentifier identifier) {
        return normalizeObjectIdentifier(identifier).asSerializableString();
    }

    /** Classes by name of the functions that a plan calls without saying what they are. */
    public Map<String, String> calledBy(List<FunctionIdentifier> functions) {
        Map<String, String> called = new TreeMap<>();
        for (FunctionIdentifier function : functions) {
            if (function instanceof FunctionIdentifier.SystemFunction system) {
                String name = normalizeName(system.name());
                if (declared.containsKey(name)) {
                    called.put(name, declared.get(name));
                } else if (Kernel.parse(name).isPresent()) {
                    called.put(name, KernelFunction.class.getName());
                }
            } else if (function instanceof FunctionIdentifier.CatalogFunction it && it.className() == null) {
                String name = name(it.identifier());
                String className = declared.containsKey(name) ? declared.get(name) : inCatalog(it.identifier());
                if (className != null) {
                    called.put(name, className);
                }
            }
        }
        return called;
    }

    private @Nullable String inCatalog(ObjectIdentifier name) {
        Catalog catalog = environment.getCatalog(name.getCatalogName()).orElse(null);
        if (catalog == null) {
            return null;
        }
        try {
            return catalog.getFunction(name.toObjectPath()).getClassName();
        } catch (FunctionNotExistException e) {
            return null;
        }
    }
}
