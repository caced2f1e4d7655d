package io.millrace.flink.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.Map;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.functions.UserDefinedFunction;

/** Functions of which a plan has the name only: they have to be there before it is loaded. */
public final class PlanFunctions {
    private PlanFunctions() {}

    /**
     * Makes them known.
     *
     * @param functions class by name: {@code `catalog`.`database`.`name`}, or the name alone of a system function
     */
    public static void register(Map<String, String> functions, TableEnvironment environment, ClassLoader classLoader) {
        functions.forEach((name, className) -> {
            try {
                Class<? extends UserDefinedFunction> function =
                        Class.forName(className, true, classLoader).asSubclass(UserDefinedFunction.class);
                if (name.startsWith("`")) {
                    environment.createTemporaryFunction(name, function);
                } else {
                    environment.createTemporarySystemFunction(name, function);
                }
            } catch (ClassNotFoundException e) {
                throw new MillraceException(
                        ErrorCode.SQL,
                        "Class " + className + " of function " + name + " is not found",
                        "Put its jar into lib/, or name it in CREATE FUNCTION ... USING JAR.",
                        e);
            }
        });
    }
}
