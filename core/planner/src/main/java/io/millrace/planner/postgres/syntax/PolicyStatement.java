package io.millrace.planner.postgres.syntax;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A statement about row-level security. It has PostgreSQL's syntax in both dialects.
 *
 * @param table as it is written
 * @param name of the policy; empty for {@code ALTER TABLE}
 * @param policy null unless it is created
 * @param change null unless it is altered
 */
public record PolicyStatement(
        Action action,
        List<String> table,
        String name,
        boolean isConditional,
        @Nullable RowPolicy policy,
        @Nullable Change change) {
    private static final Pattern START = Pattern.compile(
            "(?is)(create|alter|drop) policy .*|alter table [^,]* (enable|disable|force) row level security");
    private static final String READS_ONLY = "Policies filter reads. Only operators can write a table that has one.";

    public enum Action {
        CREATE,
        ALTER,
        DROP,
        ENABLE,
        DISABLE
    }

    /** What {@code ALTER POLICY} sets; null for what stays. */
    public record Change(
            @Nullable String name,
            @Nullable List<String> roles,
            @Nullable String using,
            @Nullable String check) {}

    /** @param words the texts of a statement's tokens */
    public static boolean matches(Stream<String> words) {
        return START.matcher(words.limit(16).collect(Collectors.joining(" "))).matches();
    }

    /** @throws Refusal at a syntax error, and for what policies cannot express */
    public static PolicyStatement parse(String text, int from) {
        Tokens in = new Tokens(Lexer.statement(text, from).stream()
                .filter(token -> !token.is(";"))
                .toList());
        PolicyStatement statement =
                in.accept("create", "policy") ? create(in) : in.accept("drop", "policy") ? drop(in) : alter(in);
        in.expectEnd();
        return statement;
    }

    private static PolicyStatement create(Tokens in) {
        String name = in.identifier();
        in.expect("on");
        List<String> table = in.path();
        boolean isRestrictive = !in.accept("as", "permissive") && in.accept("as", "restrictive");
        boolean isSelectOnly = in.accept("for", "select");
        if (!isSelectOnly && !in.accept("for", "all")) {
            in.refuse("for", "A policy for writes", READS_ONLY);
        }
        List<String> roles = in.accept("to") ? in.list(in::identifier) : List.of(RowPolicy.PUBLIC);
        if (!in.is("with", "check")) {
            in.expect("using");
        }
        // Without USING, a policy neither gives nor withholds a row.
        String using = in.is("with") ? String.valueOf(isRestrictive) : condition(in);
        String check = !isSelectOnly && in.accept("with", "check") ? condition(in) : "";
        return new PolicyStatement(
                Action.CREATE,
                table,
                name,
                false,
                new RowPolicy(
                        name,
                        isRestrictive,
                        roles,
                        new RowPolicy.Condition(using, SearchPath.DEFAULT, isSelectOnly, check, null)),
                null);
    }

    private static String condition(Tokens in) {
        return in.inParentheses(new TableParser(in)::expression).sql();
    }

    private static PolicyStatement drop(Tokens in) {
        boolean isConditional = in.accept("if", "exists");
        String name = in.identifier();
        in.expect("on");
        return new PolicyStatement(Action.DROP, in.path(), name, isConditional, null, null);
    }

    private static PolicyStatement alter(Tokens in) {
        in.expect("alter");
        if (in.accept("policy")) {
            return alterPolicy(in);
        }
        in.expect("table");
        var unused = in.accept("only");
        List<String> table = in.path();
        in.refuse("no", "NO FORCE", "Tables have no owners. Only operators bypass policies.");
        Action action = in.take().is("disable") ? Action.DISABLE : Action.ENABLE;
        in.expect("row", "level", "security");
        return new PolicyStatement(action, table, "", action == Action.DISABLE, null, null);
    }

    private static PolicyStatement alterPolicy(Tokens in) {
        String name = in.identifier();
        in.expect("on");
        List<String> table = in.path();
        Change change = in.accept("rename", "to")
                ? new Change(in.identifier(), null, null, null)
                : new Change(
                        null,
                        in.accept("to") ? in.list(in::identifier) : null,
                        in.accept("using") ? condition(in) : null,
                        in.accept("with", "check") ? condition(in) : null);
        return new PolicyStatement(Action.ALTER, table, name, false, null, change);
    }

    /** The {@code CREATE POLICY} that this one and a change amount to. */
    public PolicyStatement changedBy(Change set) {
        RowPolicy old = requireNonNull(policy);
        RowPolicy.Condition before = old.condition();
        RowPolicy changed = new RowPolicy(
                requireNonNullElse(set.name, name),
                old.restrictive(),
                requireNonNullElse(set.roles, old.roles()),
                new RowPolicy.Condition(
                        requireNonNullElse(set.using, before.using()),
                        before.path(),
                        before.selectOnly(),
                        requireNonNullElse(set.check, before.check()),
                        before.zone()));
        return new PolicyStatement(Action.CREATE, table, changed.name(), false, changed, null);
    }

    /** The text of a {@code CREATE POLICY}, on the table of one of the project's names. */
    public String sql(String onTable) {
        RowPolicy created = requireNonNull(policy);
        RowPolicy.Condition condition = created.condition();
        return "CREATE POLICY " + Clause.quoted(name) + " ON " + Clause.path(onTable)
                + (created.restrictive() ? " AS RESTRICTIVE" : "") + (condition.selectOnly() ? " FOR SELECT" : "")
                + created.roles().stream().map(Clause::quoted).collect(Collectors.joining(", ", " TO ", ""))
                + " USING (" + condition.using() + ")"
                + (condition.check().isEmpty() ? "" : " WITH CHECK (" + condition.check() + ")");
    }

    public boolean removes() {
        return action == Action.DROP || action == Action.DISABLE;
    }
}
