package io.millrace.sql.duck;

import io.millrace.base.SearchPath;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.TextValues;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The functions whose values the session knows and DuckDB does not. They become literals. */
final class SessionValues {
    static final Set<String> WORDS =
            Set.of("current_user", "session_user", "current_role", "current_schema", "current_catalog");
    static final Set<String> FUNCTIONS =
            Set.of("millrace_epoch", "current_setting", "pg_backend_pid", "now", "transaction_timestamp");

    /** The keywords for the start of the transaction, with their types. */
    static final Map<String, String> CLOCKS =
            Map.of("current_timestamp", "TIMESTAMPTZ", "localtimestamp", "TIMESTAMP", "current_date", "DATE");

    private static final Pattern READING_VARIABLE = Pattern.compile(
            "(?i)pg_settings|pg_stat_|_privilege|views|viewdef|relkind|regclass|current_schema|_is_visible|pg_polic|pg_class|pg_tables|pg_roles|pg_user|pg_auth_members|pg_has_role|pg_namespace|_grants");

    /**
     * A comparison of {@code relkind} with the letter of materialized views. Other queries get them as tables, since many programs list nothing
     * else.
     */
    private static final Pattern ASKING_FOR_VIEWS =
            Pattern.compile("(?i)\\brelkind\\b(?:(?!\\b(?:and|or|when|then|from|where)\\b).){0,400}?'m'");

    private final QueryContext context;
    private final List<TableMoment> named;

    SessionValues(QueryContext context, List<Token> query) {
        this.context = context;

        this.named = context.tables().values().stream()
                .filter(table -> SqlTables.isNamed(table.descriptor().name(), query))
                .toList();
    }

    /** Whether a query may use a view or macro that reads {@link #variable}. */
    static boolean needsVariable(String sql) {
        return READING_VARIABLE.matcher(sql).find();
    }

    /** The settings, the rights and sizes of the tables that the session may read, and for operators the queries of views, as JSON. */
    static String variable(QueryContext context, ProjectRelations project, RowPolicies policies, String sql) {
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
        return JsonValues.write(Map.of(
                        "settings",
                        context.settings(),
                        "tables",
                        tables,
                        "privileges",
                        new CatalogPrivileges(context, policies.privileges()).variable(sql),
                        "rowSecurity",
                        CatalogPolicies.of(policies, context.tables().values(), user),
                        "queries",
                        queries,
                        "searchPath",
                        SearchPath.parse(context.settings().getOrDefault(SearchPath.SETTING, ""))
                                .existing(project.schemas()),
                        "asksForViews",
                        ASKING_FOR_VIEWS.matcher(sql).find()))
                .toString();
    }

    /** The role of {@code SET ROLE}, or else the login. */
    static String currentUser(QueryContext context) {
        String role = context.settings().getOrDefault("role", "none");
        return role.equals("none") ? context.settings().getOrDefault("session_authorization", "") : role;
    }

    /** What stands for a word; null if it is an ordinary one. */
    @Nullable
    String ofWord(Token word) {
        String name = word.text().toLowerCase(Locale.ROOT);
        if (word.isOneOf(CLOCKS.keySet())) {
            return "CAST(" + literal("now", List.of()) + " AS " + CLOCKS.get(name) + ")";
        }
        return word.isOneOf(WORDS) || word.is("user") ? literal(name, List.of()) : null;
    }

    /** What stands for a call of one of the {@link #FUNCTIONS}, whose arguments are literals. */
    String ofCall(Token function, List<Token> arguments) {
        List<@Nullable String> texts = new ArrayList<>();
        for (Tokens tokens = new Tokens(arguments); !tokens.isAtEnd(); tokens.take(",")) {
            if (texts.isEmpty() && tokens.peek().kind() != Token.Kind.STRING) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        function.text() + " takes a name in single quotes",
                        null,
                        function.offset());
            }
            String text = tokens.next().text();
            texts.add(texts.isEmpty() ? text : String.valueOf(TextValues.bool(text)));
            tokens.take("::", "text");
        }
        return literal(function.text().toLowerCase(Locale.ROOT), texts);
    }

    private String literal(String function, List<@Nullable String> arguments) {
        String type = switch (function) {
            case "now", "transaction_timestamp" -> "TIMESTAMPTZ";
            case "pg_backend_pid" -> "INTEGER";
            case "millrace_epoch" -> "BIGINT";
            default -> "VARCHAR";
        };
        String value = value(function, arguments);
        return "CAST(" + (value == null ? "NULL" : Token.string(value)) + " AS " + type + ")";
    }

    /** Whether {@link #value} computes it. */
    static boolean isKnown(String function) {
        return WORDS.contains(function)
                || FUNCTIONS.contains(function)
                || Set.of("current_database", "version").contains(function);
    }

    @Nullable
    String value(String function, List<@Nullable String> arguments) {
        if (arguments.stream().anyMatch(Objects::isNull)) {
            return null;
        }
        Object value = switch (function) {
            case "now", "transaction_timestamp" -> context.transactionStart().truncatedTo(ChronoUnit.MICROS);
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
                            + Token.string(tables.iterator().next().descriptor().name()) + ").");
        }
        return epochs.isEmpty() ? null : epochs.get(0);
    }
}
