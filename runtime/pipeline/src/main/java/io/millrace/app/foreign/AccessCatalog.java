package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignAccess.Function;
import io.millrace.connect.feed.ForeignAccess.Relation;
import io.millrace.connect.feed.ForeignAccess.Role;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The roles, relations and functions of a database, by the names that they have in a project. Not thread-safe. */
final class AccessCatalog {
    private final ForeignAccess access;
    private final Map<String, Role> roles = new TreeMap<>();
    private final Map<String, Relation> relations = new TreeMap<>();
    private final Map<String, List<Function>> functions;
    private final Map<List<Object>, Body> bodies = new HashMap<>();

    /**
     * What the body of a function uses.
     *
     * @param isParsed if not, it has every object whose name is among its words
     */
    record Body(Set<String> relations, Set<String> calls, boolean isParsed) {}

    AccessCatalog(ForeignAccess access) {
        this.access = access;
        access.roles().forEach(each -> roles.put(each.name(), each));
        access.relations().forEach(each -> relations.put(SearchPath.qualified(each.schema(), each.name()), each));
        this.functions = access.functions().stream()
                .collect(Collectors.groupingBy(each -> SearchPath.qualified(each.schema(), each.name())));
    }

    String zone() {
        return access.zone();
    }

    /** With {@link RowPolicy#PUBLIC}. */
    List<Role> importedRoles() {
        return roles.values().stream().filter(Role::isImported).toList();
    }

    Role role(String name) {
        return Objects.requireNonNull(roles.get(name), name);
    }

    /** The imported roles that have the privileges of one of these. A project gets no memberships, since a member can have fewer rights than its role. */
    List<String> heirsOf(List<String> named) {
        return named.contains(RowPolicy.PUBLIC)
                ? List.of(RowPolicy.PUBLIC)
                : importedRoles().stream()
                        .filter(role -> role.isAmong(named))
                        .map(Role::name)
                        .toList();
    }

    boolean mayUse(Role role, String schema) {
        return role.isAmong(access.schemas().getOrDefault(schema, List.of()));
    }

    /** The grantees of functions that are built in or belong to an extension, if not everybody may call them. */
    Map<String, List<String>> restricted() {
        return access.restricted();
    }

    Map<String, Relation> relations() {
        return relations;
    }

    Relation relation(String name) {
        return Objects.requireNonNull(relations.get(name), name);
    }

    List<Function> overloads(String name) {
        return functions.getOrDefault(name, List.of());
    }

    /** Whether the policies of a table do not apply to a role. */
    static boolean bypasses(Role role, Relation table) {
        return role.bypassesPolicies()
                || (!table.forcesPolicies() && role.inherits().contains(table.owner()));
    }

    /** What a function uses if its names are looked up in these schemas. */
    Body body(Function function, List<String> path) {
        List<String> existing =
                path.stream().filter(access.schemas()::containsKey).toList();
        return bodies.computeIfAbsent(List.of(function, existing), first -> read(function, existing));
    }

    private Body read(Function function, List<String> path) {
        if (function.isSql()) {
            try {
                PrintedSql sql = new PrintedSql(function.body());
                return new Body(
                        new TreeSet<>(sql.relations(path, relations::containsKey)),
                        new TreeSet<>(sql.calls(path, functions::containsKey)),
                        true);
            } catch (NotEnforceableException e) {
                // The project may have a replacement for it.
            }
        }
        String text = function.body().toLowerCase(Locale.ROOT);
        Set<String> words = words(text);
        Predicate<String> isNamed =
                name -> words.containsAll(words(name.substring(name.indexOf('.') + 1))) && !text.isEmpty();
        return new Body(
                relations.keySet().stream().filter(isNamed).collect(Collectors.toCollection(TreeSet::new)),
                functions.keySet().stream().filter(isNamed).collect(Collectors.toCollection(TreeSet::new)),
                false);
    }

    /** Those of a text in any language, in lower case. */
    static Set<String> words(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}_]+"))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }
}
