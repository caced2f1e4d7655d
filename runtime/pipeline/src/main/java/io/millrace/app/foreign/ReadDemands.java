package io.millrace.app.foreign;

import static io.millrace.app.foreign.AccessCatalog.bypasses;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess.Column;
import io.millrace.connect.feed.ForeignAccess.Expression;
import io.millrace.connect.feed.ForeignAccess.Function;
import io.millrace.connect.feed.ForeignAccess.Kind;
import io.millrace.connect.feed.ForeignAccess.Policy;
import io.millrace.connect.feed.ForeignAccess.Relation;
import io.millrace.connect.feed.ForeignAccess.Role;
import io.millrace.planner.postgres.PolicyForms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows {@code SELECT * FROM view} through views, functions and policies as PostgreSQL does, and collects what it demands of the reader.
 *
 * <ul>
 *   <li>The reader needs {@code USAGE} on the schema of the view.
 *   <li>The inputs of a view are read as its owner. With {@code security_invoker} they are read as the current user, also below another view.
 *   <li>Functions are called as the current user, who also reads their tables. A quoted body needs {@code USAGE} for its names.
 *   <li>The owner is the current user in a {@code SECURITY DEFINER} function, and in a materialized view.
 *   <li>A table has the policies of whoever reads it, who then reads their tables too.
 * </ul>
 */
final class ReadDemands {
    private final AccessCatalog database;
    private final SessionUse session;
    private final List<Demand> demands = new ArrayList<>();
    private final Map<String, Policy> policies = new TreeMap<>();
    private final Set<String> rules = new TreeSet<>();
    private final Set<String> reached = new TreeSet<>();
    private final Set<String> obstacles = new TreeSet<>();
    private final Set<List<Object>> visited = new HashSet<>();

    /**
     * @param under it concerns only readers to whom all these policies apply
     * @param doubt null if the database refuses a reader who fails it; else why the import does, as a clause about that reader
     */
    record Demand(
            List<Policy> under,
            Predicate<Role> test,
            @Nullable String doubt) {
        boolean refuses(Role reader) {
            return under.stream().allMatch(policy -> reader.isAmong(policy.roles())) && !test.test(reader);
        }
    }

    /**
     * A place in the read.
     *
     * @param user the current user; null for the reader
     * @param checked whose privileges count for relations; null for the reader
     * @param path the {@code search_path} that a function has set; null for that of the session
     * @param function the one that the view calls to get here; null if there is none, and in a policy
     */
    private record Place(
            @Nullable Role user,
            @Nullable Role checked,
            @Nullable String path,
            List<Policy> under,
            @Nullable String function) {}

    ReadDemands(AccessCatalog database, String view) {
        this.database = database;
        this.session = new SessionUse(database.zone());
        Place top = new Place(null, null, null, List.of(), null);
        Relation relation = database.relation(view);
        demand(top, null, role -> role.canConnect() && database.mayUse(role, relation.schema()), null);
        read(view, namesOf(relation.columns()), null, top);
        obstacles.addAll(session.obstacles());
        demands.addAll(session.demands());
        if (session.dependsOnZone()) {
            rules.add("zone " + database.zone());
        }
    }

    List<Demand> demands() {
        return demands;
    }

    /** Those that can apply to a reader, by their tables and names. */
    Map<String, Policy> policies() {
        return policies;
    }

    /** A text that changes if the imported policies or the zone are no longer the database's. */
    String rules() {
        return String.join("\n", rules) + obstacles;
    }

    /** The views and functions that compute its rows, each after its {@linkplain ImportStamp#kind kind} and a space. */
    Set<String> reached() {
        return reached;
    }

    /** Why the imported view would not give any reader the database's rows, as sentences. */
    Set<String> obstacles() {
        return obstacles;
    }

    private static List<String> namesOf(List<Column> columns) {
        return columns.stream().map(Column::name).toList();
    }

    /** @param who null for the reader */
    private void demand(Place place, @Nullable Role who, Predicate<Role> test, @Nullable String doubt) {
        if (who == null) {
            demands.add(new Demand(place.under, test, doubt));
        } else if (!test.test(who)) {
            demands.add(new Demand(place.under, reader -> false, doubt));
        }
    }

    /** @param doubt if the columns may be more than it needs */
    private void read(String name, Collection<String> columns, @Nullable String doubt, Place place) {
        Relation relation = database.relations().get(name);
        if (relation == null) {
            obstacles.add("It reads " + name + ", whose privileges are not imported");
            return;
        }
        session.read(relation.columns(), columns);
        demand(place, place.checked, role -> maySelect(role, relation, doubt == null ? columns : List.of()), null);
        if (doubt != null) {
            demand(place, place.checked, role -> maySelect(role, relation, columns), doubt);
        }
        if (!visited.add(List.of(ImportStamp.VIEW, name, place))) {
            return;
        }
        Expression query = relation.query();
        if (query != null) {
            Role owner = database.role(relation.owner());
            Role user = relation.kind() == Kind.MATERIALIZED_VIEW ? owner : place.user;
            reached.add(ImportStamp.VIEW + " " + name);
            enter(
                    query,
                    new Place(
                            user,
                            relation.kind() == Kind.INVOKER_VIEW ? user : owner,
                            place.path,
                            place.under,
                            place.function));
        } else if (relation.policies() != null) {
            filter(name, relation, place);
        }
    }

    /** A query without columns needs any one. */
    private static boolean maySelect(Role role, Relation relation, Collection<String> columns) {
        if (role.isAmong(relation.readers())) {
            return true;
        }
        List<String> granted = namesOf(relation.columns().stream()
                .filter(column -> role.isAmong(column.readers()))
                .toList());
        return !granted.isEmpty() && granted.containsAll(columns);
    }

    private void filter(String name, Relation table, Place place) {
        if (place.checked != null) {
            if (!bypasses(place.checked, table)) {
                obstacles.add("It reads " + name + " as " + place.checked.name() + ", who is subject to its policies");
            }
            return;
        } else if (place.function != null) {
            obstacles.add("It calls " + place.function + ", which reads " + name + " under the reader's policies");
            return;
        }
        rules.add("row-level security of " + name);
        demand(place, null, role -> !bypasses(role, table), "bypasses the policies of " + name);
        demand(place, null, SessionUse::acceptsPolicies, null);
        for (Policy policy : Objects.requireNonNull(table.policies())) {
            String key = name + " " + policy.name();
            policies.put(key, policy);
            rules.add(key
                    + policy.isRestrictive()
                    + policy.roles()
                    + policy.condition().text());
            if (!place.under.contains(policy)) {
                List<Policy> under =
                        Stream.concat(place.under.stream(), Stream.of(policy)).toList();
                enter(policy.condition(), new Place(place.user, null, place.path, under, null));
            }
        }
    }

    private void enter(Expression expression, Place place) {
        session.evaluate(expression.text(), place.under);
        expression.reads().forEach((name, columns) -> read(name, columns, null, place));
        expression.calls().forEach(name -> call(name, place));
    }

    private void call(String name, Place place) {
        List<String> callers = database.restricted().get(name);
        if (callers != null) {
            demand(place, place.user, role -> role.isAmong(callers), null);
        }
        for (Function function : database.overloads(name)) {
            demand(place, place.user, role -> role.isAmong(function.callers()), null);
            boolean isOurs = !place.under.isEmpty() && PolicyForms.isBuiltIn(name);
            if (!isOurs && visited.add(List.of(function, place))) {
                Role user = function.isDefiner() ? database.role(function.owner()) : place.user;
                String path = function.ownPath() == null ? place.path : function.ownPath();
                String outermost = place.function == null && place.under.isEmpty() ? name : place.function;
                run(name, function, new Place(user, user, path, place.under, outermost));
            }
        }
    }

    private void run(String name, Function function, Place place) {
        if (place.under.isEmpty()) {
            reached.add(ImportStamp.FUNCTION + " " + name);
        } else {
            rules.add(name + function.signature() + function.isDefiner() + function.path() + function.body());
        }
        session.evaluate(function.signature() + " " + function.body(), place.under);
        AccessCatalog.Body body = database.body(function, function.path());
        Set<String> words = AccessCatalog.words(function.body());
        if (function.isQuoted()) {
            lookUpNames(name, function, body, place);
        }
        for (String read : body.relations()) {
            String doubt = "may select only some columns of " + read + ", which " + name + " reads";
            read(read, namesOf(database.relation(read).columns()), doubt, place);
        }
        body.calls().forEach(called -> call(called, place));
        words.stream().filter(database.restricted()::containsKey).forEach(called -> call(called, place));
        if (!body.isParsed() && words.contains("execute")) {
            obstacles.add("It calls " + name + ", which runs dynamic SQL");
        }
    }

    private void lookUpNames(String name, Function function, AccessCatalog.Body body, Place place) {
        Stream.concat(
                        body.relations().stream()
                                .map(read -> database.relation(read).schema()),
                        body.calls().stream()
                                .map(called -> database.overloads(called).get(0).schema()))
                .distinct()
                .forEach(schema -> demand(place, place.user, role -> database.mayUse(role, schema), null));
        demand(
                place,
                null,
                reader -> {
                    String path = place.path == null ? reader.settings().getOrDefault(Role.PATH, "") : place.path;
                    String user = Objects.requireNonNullElse(place.user, reader).name();
                    return database.body(
                                    function,
                                    SearchPath.parse(path.replace("$user", user))
                                            .schemas())
                            .equals(body);
                },
                "has a search_path under which " + name + " finds other tables or functions");
    }
}
