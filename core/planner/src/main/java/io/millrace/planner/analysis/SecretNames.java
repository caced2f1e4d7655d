package io.millrace.planner.analysis;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.millrace.data.Secrets;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tables of a catalog have the password by which it was opened among their options. In what is planned they get back the reference
 * that the catalog was given.
 */
public final class SecretNames {
    private SecretNames() {}

    public static String inPlan(String json) {
        String named = json;
        for (Map.Entry<String, String> secret : Secrets.known().entrySet()) {
            named = named.replace(quoted(secret.getKey()), quoted(secret.getValue()));
        }
        return named;
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    static Map<String, String> in(Map<String, String> options) {
        Map<String, String> named = new TreeMap<>();
        options.forEach((key, value) -> named.put(key, Secrets.known().getOrDefault(value, value)));
        return named;
    }
}
