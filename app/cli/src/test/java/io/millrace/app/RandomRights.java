package io.millrace.app;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws the statements for a PostgreSQL database with roles, memberships, grants, views, functions, policies and settings, and then its migrations. */
final class RandomRights {
    static final List<String> LOGINS = List.of("ann", "bob", "cy");

    /** A role can be a member of those after it. */
    private static final List<String> ROLES =
            List.of("ann", "bob", "cy", SecuredProject.TOKEN, "staff", "sales", "audit", "builder");

    private static final List<String> OWNERS = List.of("postgres", "postgres", "postgres", "builder", "audit");
    private static final List<String> SCHEMAS = List.of("public", "public", "shop", "hr");

    /** The first two have the same name, so that the search path matters. */
    static final List<String> TABLES =
            List.of("public.rates", "shop.rates", "public.notes", "hr.people", "shop.orders");

    private static final List<String> COLUMNS = List.of("id", "who", "team", "due", "secret");
    private static final List<String> ZONES = List.of("UTC", "America/Los_Angeles", "Asia/Tokyo");
    private static final int ROWS = 8;
    private static final int FUNCTIONS = 4;
    private static final int VIEWS = 16;

    private final Random random;
    private final List<String> functions = new ArrayList<>();
    private final Map<String, View> views = new LinkedHashMap<>();
    private final List<String> policies = new ArrayList<>();
    private int names;

    /** @param query ends with a condition */
    private record View(List<String> columns, String query, boolean isMaterialized) {}

    RandomRights(long seed) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L); // the first draws of close seeds would be alike
    }

    /** Each has the column {@code id}. */
    List<String> views() {
        return List.copyOf(views.keySet());
    }

    List<String> create() {
        List<String> sql = new ArrayList<>(List.of("CREATE SCHEMA shop", "CREATE SCHEMA hr"));
        ROLES.forEach(role -> sql.add("CREATE ROLE " + role + " LOGIN"));
        for (String table : TABLES) {
            sql.add("CREATE TABLE " + table + " (id int PRIMARY KEY, who text, team int, due timestamp, secret text)");
            sql.add("INSERT INTO " + table + " VALUES "
                    + IntStream.rangeClosed(1, ROWS).mapToObj(this::row).collect(Collectors.joining(", ")));
            sql.add("ALTER TABLE " + table + " OWNER TO " + pick(OWNERS));
            sql.add("GRANT SELECT ON " + table + " TO builder, audit");
            sql.add(grantOnTable(table));
            sql.add(grantOnTable(table));
        }
        for (int i = 0; i < FUNCTIONS; i++) {
            String name = pick(SCHEMAS) + ".f" + i;
            sql.add(function(name));
            functions.add(name);
            sql.add("ALTER FUNCTION " + name + " OWNER TO " + pick(OWNERS));
        }
        for (int i = 0; i < VIEWS; i++) {
            sql.addAll(view(pick(SCHEMAS) + ".v" + i));
        }
        Stream.of("shop", "hr").forEach(schema -> sql.add("GRANT USAGE ON SCHEMA " + schema + " TO " + grantees()));
        IntStream.range(0, 4).forEach(i -> sql.add(membership(true)));
        TABLES.stream().filter(table -> chance(2)).forEach(table -> sql.addAll(secure(table)));
        sql.addAll(migrate(4));
        return sql;
    }

    /** Its time is hours away from now in every zone. */
    private String row(int id) {
        return "(%d, '%s', %d, (now() AT TIME ZONE 'UTC') + interval '%d hours 30 minutes', 's%d')"
                .formatted(id, pick(LOGINS), random.nextInt(3), random.nextInt(24) - 12, random.nextInt(3));
    }

    List<String> migrate(int changes) {
        List<String> sql = new ArrayList<>();
        IntStream.range(0, changes).forEach(i -> sql.addAll(change()));
        views.forEach((name, view) -> {
            if (view.isMaterialized) {
                sql.add("REFRESH MATERIALIZED VIEW " + name);
            }
        });
        return sql;
    }

    private List<String> change() {
        String table = pick(TABLES);
        String name = pick(views());
        View view = views.get(name);
        return switch (random.nextInt(16)) {
            case 0 -> List.of("REVOKE SELECT ON " + table + " FROM PUBLIC, " + pick(ROLES), grantOnTable(table));
            case 1 -> List.of("REVOKE SELECT ON " + name + " FROM PUBLIC, " + pick(ROLES));
            case 2 -> List.of("GRANT SELECT" + (chance(3) ? " (id)" : "") + " ON " + name + " TO " + grantees());
            case 3 -> regrant("USAGE ON SCHEMA " + pick(SCHEMAS));
            case 4 -> regrant("EXECUTE ON FUNCTION " + (chance(4) ? "abs(int)" : pick(functions)));
            case 5, 6 -> List.of(membership(random.nextBoolean()));
            case 7 ->
                List.of("ALTER ROLE " + pick(ROLES) + " "
                        + pick(List.of("NOINHERIT", "NOINHERIT", "INHERIT", "BYPASSRLS", "NOBYPASSRLS")));
            case 8 -> secure(table);
            case 9 ->
                List.of("ALTER TABLE " + table + pick(List.of(" FORCE", " FORCE", " DISABLE")) + " ROW LEVEL SECURITY");
            case 10 ->
                policies.isEmpty()
                        ? List.of()
                        : List.of("DROP POLICY " + policies.remove(random.nextInt(policies.size())));
            case 11, 12 -> List.of(setting());
            case 13 ->
                view.isMaterialized
                        ? List.of()
                        : List.of("ALTER VIEW " + name
                                + (chance(2)
                                        ? " OWNER TO " + pick(OWNERS)
                                        : " SET (security_invoker = " + random.nextBoolean() + ")"));
            case 14 ->
                view.isMaterialized
                        ? List.of()
                        : List.of("CREATE OR REPLACE VIEW " + name + options() + " AS " + view.query + " AND a.id <> "
                                + (1 + random.nextInt(ROWS)));
            default -> List.of(function(pick(functions)));
        };
    }

    private List<String> regrant(String privilege) {
        return List.of(
                "REVOKE " + privilege + " FROM PUBLIC, " + pick(ROLES), "GRANT " + privilege + " TO " + grantees());
    }

    private String setting() {
        String target = chance(2) ? "ALTER DATABASE postgres" : "ALTER ROLE " + pick(LOGINS);
        return target
                + switch (random.nextInt(5)) {
                    case 0 -> " SET search_path = " + pick(List.of("shop, public", "public, shop"));
                    case 1 -> " SET app.team = '" + random.nextInt(3) + "'";
                    case 2 -> " SET DateStyle = " + pick(List.of("German", "ISO"));
                    default -> " SET timezone = '" + pick(ZONES) + "'";
                };
    }

    private String membership(boolean isGrant) {
        int member = random.nextInt(ROLES.size() - 1);
        int first = Math.max(member + 1, ROLES.indexOf("staff"));
        String role = chance(12) ? "pg_read_all_data" : pick(ROLES.subList(first, ROLES.size()));
        return (isGrant ? "GRANT " + role + " TO " : "REVOKE " + role + " FROM ") + ROLES.get(member);
    }

    private String grantOnTable(String table) {
        return "GRANT SELECT" + (chance(3) ? " (" + String.join(", ", withId(COLUMNS)) + ")" : "") + " ON " + table
                + " TO " + grantees();
    }

    private String grantees() {
        return chance(2) ? "PUBLIC" : someRoles();
    }

    private String someRoles() {
        return Stream.concat(Stream.of(pick(ROLES)), ROLES.stream().filter(role -> chance(3)))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** It calls only functions that were created before it. */
    private String function(String name) {
        List<String> earlier = functions.contains(name) ? functions.subList(0, functions.indexOf(name)) : functions;
        String query = "SELECT "
                + switch (random.nextInt(5)) {
                    case 0 -> "wanted % 3 <> " + random.nextInt(3);
                    case 1 -> earlier.isEmpty() ? "wanted > 2" : "wanted = 1 OR " + pick(earlier) + "(wanted)";
                    default ->
                        "EXISTS (SELECT FROM " + (chance(2) ? "rates" : pick(TABLES))
                                + " t WHERE t.id = wanted AND t.team <> " + random.nextInt(3) + ")";
                };
        return "CREATE OR REPLACE FUNCTION " + name + "(wanted int) RETURNS boolean LANGUAGE sql STABLE"
                + (chance(4) ? " SECURITY DEFINER" : "") + (chance(5) ? " SET search_path = shop, public" : "")
                + (chance(3) ? " BEGIN ATOMIC " + query + "; END" : " AS $$ " + query + " $$");
    }

    private List<String> view(String name) {
        String input = relation();
        List<String> available = columnsOf(input);
        List<String> columns = chance(4) ? withId(available) : available;
        String from = input + " a" + (chance(5) ? " JOIN " + relation() + " b ON b.id = a.id" : "");
        String query = "SELECT " + (chance(8) ? "DISTINCT " : "")
                + columns.stream().map(column -> "a." + column).collect(Collectors.joining(", ")) + " FROM " + from
                + " WHERE " + filter(available);
        boolean isMaterialized = chance(10);
        views.put(name, new View(columns, query, isMaterialized));
        return List.of(
                isMaterialized
                        ? "CREATE MATERIALIZED VIEW " + name + " AS " + query
                        : "CREATE VIEW " + name + options() + " AS " + query,
                "ALTER TABLE " + name + " OWNER TO " + (isMaterialized ? "postgres" : pick(OWNERS)),
                "GRANT SELECT ON " + name + " TO " + grantees());
    }

    private String options() {
        return chance(4) ? "" : " WITH (security_invoker)";
    }

    private String relation() {
        return views.isEmpty() || !chance(3) ? pick(TABLES) : pick(views());
    }

    private List<String> columnsOf(String relation) {
        return views.containsKey(relation) ? views.get(relation).columns : COLUMNS;
    }

    private String filter(List<String> columns) {
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> pick(functions) + "(a.id)";
            case 3 -> "a.id IN (SELECT s.id FROM " + pick(TABLES) + " s WHERE s.secret <> 's0')";
            case 4 -> columns.contains("due") ? "a.due < now()" : "true";
            case 5 -> columns.contains("secret") ? "a.secret <> 's1'" : "true";
            case 6 -> chance(2) ? "a.id % 3 = current_setting('app.team', true)::int" : "true";
            case 7 -> "abs(a.id) > 1";
            case 8 -> columns.contains("due") ? "(a.due::text LIKE '%-%' OR a.id = 1)" : "true";
            default -> "true";
        };
    }

    private List<String> secure(String table) {
        List<String> sql = new ArrayList<>(List.of("ALTER TABLE " + table + " ENABLE ROW LEVEL SECURITY"));
        for (int i = random.nextInt(3); i >= 0; i--) {
            String policy = "p" + names++ + " ON " + table;
            policies.add(policy);
            sql.add("CREATE POLICY " + policy + (i > 0 && chance(2) ? " AS RESTRICTIVE" : "")
                    + (chance(8) ? " FOR UPDATE" : "") + " TO " + grantees() + " USING (" + condition(table) + ")");
        }
        return sql;
    }

    private String condition(String table) {
        String other = pick(TABLES);
        return switch (random.nextInt(9)) {
            case 0, 1 -> "who = current_user";
            case 2, 3 -> "due <= now()";
            case 4 -> pick(functions) + "(id)";
            case 5 ->
                other.equals(table)
                        ? "true"
                        : "id " + (chance(2) ? "NOT " : "") + "IN (SELECT o.id FROM " + other
                                + " o WHERE o.who = current_user)";
            case 6 -> "id % 3 = coalesce(current_setting('app.team', true)::int, id % 3)";
            default -> "id % 3 <> " + random.nextInt(3);
        };
    }

    private List<String> withId(List<String> columns) {
        return columns.stream()
                .filter(column -> column.equals("id") || !chance(3))
                .toList();
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }
}
