package io.millrace.planner.analysis;

import io.millrace.data.Secrets;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the secrets of catalogs out of the plans of one script. A catalog is opened with the values of its secrets, and passes them on in the
 * options of its tables. There they are replaced by their references again. No other statement is planned with such values.
 */
public final class SecretNames {
    /** Those of {@code CREATE CATALOG} that contain a reference. */
    private final List<CatalogOption> secrets = new ArrayList<>();

    /** The options that the script has in clear text. */
    private final Set<Map.Entry<String, String>> literals = new HashSet<>();

    private record CatalogOption(String key, String written, String value) {
        /** A catalog may build an option from this one, as JDBC's builds {@code url} from {@code base-url}. */
        String nameWithin(String text) {
            Pattern occurrence = Pattern.compile(Secrets.REFERENCE.pattern() + "|" + boundary(0) + Pattern.quote(value)
                    + boundary(value.length() - 1));
            return occurrence
                    .matcher(text)
                    .replaceAll(
                            found -> Matcher.quoteReplacement(found.group().equals(value) ? written : found.group()));
        }

        private String boundary(int index) {
            return value.substring(index, index + 1).matches("\\w") ? "\\b" : "";
        }
    }

    /** Records the options of a definition. Returns its text, which has the values of the secrets if it creates a catalog. */
    public String define(SqlStatement statement) {
        UnaryOperator<String> read = record(statement);
        return statement.kind() == StatementKind.CREATE_CATALOG
                ? resolve(statement.text(), reference -> read.apply(reference).replace("'", "''"))
                : statement.text();
    }

    /** The same for a {@code CREATE CATALOG} whose options are parsed already. */
    public Map<String, String> define(SqlStatement statement, Map<String, String> options) {
        UnaryOperator<String> read = record(statement);
        Map<String, String> values = new HashMap<>(options);
        values.replaceAll((key, written) -> resolve(written, read));
        return values;
    }

    /** Returns what gives the value of a reference. */
    private UnaryOperator<String> record(SqlStatement statement) {
        boolean isCatalog = statement.kind() == StatementKind.CREATE_CATALOG;
        Map<String, String> values = new HashMap<>(); // each is read once, since it may be rotated at any time
        UnaryOperator<String> read = reference -> values.computeIfAbsent(reference, Secrets::resolve);
        for (Option option : statement.options()) {
            String key = option.key().value();
            String written = option.value().value();
            String value = isCatalog ? resolve(written, read) : written;
            if (value.equals(written)) {
                literals.add(Map.entry(key, value));
            } else if (!value.isEmpty()) {
                secrets.add(new CatalogOption(key, written, value));
            }
        }
        return read;
    }

    private static String resolve(String text, UnaryOperator<String> read) {
        return Secrets.REFERENCE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(read.apply(found.group())));
    }

    public PlanDocument inPlan(PlanDocument plan) {
        return secrets.isEmpty() ? plan : plan.withOptions(options -> options.putAll(in(options)));
    }

    /** The options of one table, with references in place of the secrets that a catalog has given it. */
    Map<String, String> in(Map<String, String> options) {
        Map<String, String> named = new TreeMap<>(options);
        if (!literals.containsAll(options.entrySet())) {
            named.replaceAll((key, value) -> name(key, value, options));
        }
        return named;
    }

    private String name(String key, String value, Map<String, String> options) {
        for (CatalogOption secret : secrets) {
            if (secret.key().equals(key) && secret.value().equals(value)) {
                return secret.written();
            }
        }
        if (literals.contains(Map.entry(key, value))) {
            return value;
        }
        String named = value;
        for (CatalogOption secret : secrets) {
            if (!secret.value().equals(options.get(secret.key()))) {
                named = secret.nameWithin(named);
            } else if (secret.value().equals(value)) {
                return secret.written();
            }
        }
        return named;
    }
}
