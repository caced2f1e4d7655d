package io.millrace.python;

import java.util.List;

/**
 * A function of a module, with its SQL signature. Stored with a plan, as JSON; reading that must load no class of Flink.
 *
 * @param name in Python
 * @param parameters their types, in Flink SQL
 * @param result its type; for a table function, an array of its rows
 * @param isStrict whether its statement says that it is not called with a NULL
 */
public record PythonFunction(
        PythonModule module, String name, List<String> parameters, String result, boolean isStrict) {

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
}
