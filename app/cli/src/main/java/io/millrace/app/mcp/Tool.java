package io.millrace.app.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A tool that changes nothing.
 *
 * @param description for the model, which decides by it when to call the tool
 * @param action gets arguments that fit the parameters; it reports a failure with a {@code MillraceException}
 */
record Tool(String name, String description, List<Parameter> parameters, Function<JsonNode, String> action) {

    /** @param schema a JSON Schema */
    record Parameter(String name, boolean isRequired, Map<String, Object> schema) {
        static Parameter required(String name, String description) {
            return new Parameter(name, true, Map.of("type", "string", "description", description));
        }

        static Parameter optional(String name, String description) {
            return new Parameter(name, false, Map.of("type", "string", "description", description));
        }

        static Parameter limit(int byDefault, int maximum) {
            return new Parameter(
                    "limit",
                    false,
                    Map.of(
                            "type",
                            "integer",
                            "description",
                            "The maximum number of results.",
                            "default",
                            byDefault,
                            "minimum",
                            1,
                            "maximum",
                            maximum));
        }
    }

    Map<String, Object> inputSchema() {
        Map<String, Object> properties = new LinkedHashMap<>();
        parameters.forEach(parameter -> properties.put(parameter.name(), parameter.schema()));
        List<String> required = parameters.stream()
                .filter(Parameter::isRequired)
                .map(Parameter::name)
                .toList();
        return Map.of("type", "object", "properties", properties, "required", required, "additionalProperties", false);
    }
}
