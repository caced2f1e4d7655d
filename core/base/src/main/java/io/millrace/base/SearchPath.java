package io.millrace.base;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The schemas in which an unqualified name is looked up. A project has one namespace: the object {@code t} of the schema {@code s} is
 * named {@code s.t} there, and one of {@code public} is named {@code t}.
 *
 * @param schemas at least one
 */
public record SearchPath(List<String> schemas) {
    public static final String SETTING = "search_path";
    public static final String PUBLIC = "public";
    public static final SearchPath DEFAULT = new SearchPath(List.of(PUBLIC));

    private static final String DATABASE = "millrace";
    private static final Set<String> SYSTEM = Set.of("", "$user", "pg_catalog", "pg_temp", "information_schema");
    private static final Pattern ENTRY = Pattern.compile("\"([^\"]*)\"|[^,\\s]+");

    /** Reads the value of the setting. One that lists only system schemas means {@code public}. */
    public static SearchPath parse(String value) {
        return of(ENTRY.matcher(value)
                .results()
                .map(entry ->
                        entry.group(1) != null ? entry.group(1) : entry.group().toLowerCase(Locale.ROOT))
                .toList());
    }

    public static SearchPath of(List<String> entries) {
        List<String> own =
                entries.stream().filter(entry -> !SYSTEM.contains(entry)).toList();
        return own.isEmpty() ? DEFAULT : new SearchPath(own);
    }

    /** The project's name for an object of a schema. */
    public static String qualified(String schema, String name) {
        return schema.equals(PUBLIC) ? name : schema + "." + name;
    }

    /** The schema of one of the project's names. */
    public static String schemaOf(String name, Set<String> declared) {
        String prefix = name.substring(0, Math.max(0, name.indexOf('.')));
        return declared.contains(prefix) ? prefix : PUBLIC;
    }

    /** One of the project's names without its schema. */
    public static String localName(String name, Set<String> declared) {
        return schemaOf(name, declared).equals(PUBLIC) ? name : name.substring(name.indexOf('.') + 1);
    }

    /** The entries that exist. New objects go into the first. */
    public List<String> existing(Set<String> declared) {
        return schemas.stream()
                .filter(schema -> schema.equals(PUBLIC) || declared.contains(schema))
                .toList();
    }

    /**
     * The project's name for a written one. An object of {@code public} that this path does not reach gets a name that does not exist.
     *
     * @param declared the schemas besides {@code public}
     * @param exists whether the project has an object of a name
     * @return empty if the name is not the project's, such as that of a built-in function or of a table in another catalog
     */
    public Optional<String> resolve(List<String> written, Set<String> declared, Predicate<String> exists) {
        String name = written.get(written.size() - 1);
        if (written.size() > 1) {
            String schema = written.get(written.size() - 2);
            boolean isHere = written.size() == 2
                    || (written.size() == 3 && written.get(0).equals(DATABASE));
            return isHere && (schema.equals(PUBLIC) || declared.contains(schema))
                    ? Optional.of(qualified(schema, name))
                    : Optional.empty();
        } else if (!schemaOf(name, declared).equals(PUBLIC)) {
            return Optional.of(name);
        }
        return schemas.stream()
                .map(schema -> qualified(schema, name))
                .filter(exists)
                .findFirst()
                .or(() -> exists.test(name) ? Optional.of(qualified(schemas.get(0), name)) : Optional.empty());
    }
}
