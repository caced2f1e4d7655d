package io.millrace.sql.duck;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.plan.SystemCatalog;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.JsonValues;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a query learns of its session: the values of functions such as {@code current_user}, and the variable that the catalog's views read. */
final class SessionValues {
    private static final Set<String> FUNCTIONS = Set.of(
            "user",
            "current_user",
            "session_user",
            "current_role",
            "current_schema",
            "current_catalog",
            "current_database",
            "version",
            "millrace_epoch",
            "current_setting",
            "pg_backend_pid",
            "now");

    /** The relations whose rows a {@link SessionCaller} gives. */
    private static final Set<String> OF_ALL_SESSIONS = Set.of("pg_stat_activity", "pg_stat_statements");

    /**
     * A comparison of {@code relkind} with the letter of materialized views. Other queries get them as tables, since many programs list nothing
     * else.
     */
    private static final Pattern ASKING_FOR_VIEWS =
            Pattern.compile("(?i)\\brelkind\\b(?:(?!\\b(?:and|or|when|then|from|where)\\b).){0,400}?'m'");

    private final QueryContext context;
    private final List<TableMoment> named;

    SessionValues(QueryContext context, List<String> query) {
        this.context = context;

        this.named = context.tables().values().stream()
                .filter(table -> SqlTables.isNamed(table.descriptor().name(), query))
                .toList();
    }

    /** The settings, the rights and sizes of the tables that the session may read, and for operators the queries of views, as JSON. */
    static String variable(
            QueryContext context, RowPolicies policies, String text, PrintedQuery query, SessionCaller session) {
        ProjectRelations project = context.relations();
        Map<String, Object> tables = new LinkedHashMap<>();
        Map<String, String> queries = new HashMap<>();
        UserRights user = context.rights().now();

        for (ProjectRelations.Relation relation : project.list()) {
            if (user.isOperator()) {
                queries.put(relation.name(), relation.query());
            }
        }
        context.tables().forEach((name, table) -> {
            if (user.mayRead(table.descriptor())) {
                tables.put(name, Map.of("rows", table.size()));
            }
        });
        Map<String, @Nullable Object> all = new HashMap<>(Map.of(
                "settings",
                context.settings(),
                "tables",
                tables,
                "privileges",
                new CatalogPrivileges(context, policies.privileges()).variable(query.sql()),
                "rowSecurity",
                CatalogPolicies.of(policies, context.tables().values(), user),
                "queries",
                queries,
                "searchPath",
                SearchPath.parse(context.settings().getOrDefault(SearchPath.SETTING, ""))
                        .existing(project.schemas()),
                "asksForViews",
                ASKING_FOR_VIEWS.matcher(text).find()));
        query.systemRelations().stream()
                .map(SystemCatalog.Relation::name)
                .filter(OF_ALL_SESSIONS::contains)
                .forEach(name -> all.put(name, session.call(name, List.of())));
        return JsonValues.write(all).toString();
    }

    /** The role of {@code SET ROLE}, or else the login. */
    static String currentUser(QueryContext context) {
        String role = context.settings().getOrDefault("role", "none");
        return role.equals("none") ? context.settings().getOrDefault("session_authorization", "") : role;
    }

    /** Whether {@link #value} computes it. */
    static boolean isKnown(String function) {
        return FUNCTIONS.contains(function);
    }

    @Nullable
    String value(String function, List<@Nullable String> arguments) {
        if (arguments.stream().anyMatch(Objects::isNull)) {
            return null;
        }
        Object value = switch (function) {
            case "now" -> context.transactionStart().truncatedTo(ChronoUnit.MICROS);
            case "pg_backend_pid" -> context.processId();
            case "millrace_epoch" -> epoch(arguments.isEmpty() ? null : arguments.get(0));
            case "current_setting" ->
                setting(String.valueOf(arguments.get(0)), arguments.size() > 1 && "true".equals(arguments.get(1)));
            case "current_schema" ->
                SearchPath.parse(context.settings().getOrDefault(SearchPath.SETTING, ""))
                        .existing(context.relations().schemas())
                        .stream()
                        .findFirst()
                        .orElse(null);
            case "current_catalog", "current_database" -> "millrace";
            case "version" -> "PostgreSQL " + context.settings().get("server_version") + " (Millrace)";
            case "session_user" -> context.settings().get("session_authorization");
            default -> currentUser(context);
        };
        return value == null ? null : value.toString();
    }

    private @Nullable String setting(String name, boolean mayBeMissing) {
        String value = context.settings().get(name);
        if (value == null && !mayBeMissing) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_SETTING, "there is no setting \"" + name + "\"", "SHOW ALL lists them.");
        }
        return value;
    }

    /** @param name null for the tables of the statement */
    private @Nullable Long epoch(@Nullable String name) {
        if (name != null) {
            return Optional.ofNullable(context.tables().get(name))
                    .orElseThrow(() -> SqlTables.unknown(name, context.tables().keySet(), -1))
                    .epoch();
        }
        Collection<TableMoment> tables = named.isEmpty() ? context.tables().values() : named;
        List<Long> epochs = tables.stream()
                .map(TableMoment::epoch)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (epochs.size() > 1) {
            throw new SqlFailure(
                    SqlState.MALFORMED_QUERY,
                    "the tables belong to several pipelines, and each counts its own epochs",
                    "Name a table: millrace_epoch("
                            + Token.literal(
                                    tables.iterator().next().descriptor().name()) + ").");
        }
        return epochs.isEmpty() ? null : epochs.get(0);
    }
}
