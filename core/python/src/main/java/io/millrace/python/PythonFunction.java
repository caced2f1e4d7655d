package io.millrace.python;

import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/**
 * A function of a module, with its SQL signature. Stored with a plan, as JSON.
 *
 * @param name in Python
 * @param parameters their types, in Flink SQL
 * @param result its type; for a table function, an array of its rows
 * @param isStrict whether its statement says that it is not called with a NULL
 */
public record PythonFunction(
        PythonModule module, String name, List<String> parameters, String result, boolean isStrict) {
    public List<LogicalType> parameterTypes() {
        return parameters.stream().map(PythonFunction::type).toList();
    }

    public LogicalType resultType() {
        return type(result);
    }

    /** Changes with everything that the results depend on, apart from the interpreter and its packages. */
    public String fingerprint() {
        PythonModule.Inline inline = module.inline();
        return List.of(
                        module.archive().digest(),
                        module.name(),
                        name,
                        inline == null ? List.of() : inline.parameters(),
                        parameters,
                        result,
                        isStrict)
                .toString();
    }

    private static LogicalType type(String text) {
        return LogicalTypeParser.parse(text, PythonFunction.class.getClassLoader());
    }
}
