package io.millrace.sql.policy;

import static java.util.Objects.requireNonNull;

import io.millrace.base.RowPolicy;
import io.millrace.data.MillraceException;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.PolicyForms;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.serve.store.Index;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.exec.RowTest;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/** Binds policies against one state of a project's tables and definitions, and remembers the results. Thread-safe. */
public final class PolicyBinder {
    private final ReadDefinitions definitions;
    private final Function<String, Optional<TableDescriptor>> tables;
    private final Function<TableDescriptor, List<Index>> indexes;
    private final Map<String, List<RowPolicy>> policies;
    private final Map<Key, BoundCondition> bound = new ConcurrentHashMap<>();

    private record Key(TableDescriptor table, RowPolicy.Condition condition) {}

    /** @param policies those in force, by table */
    public PolicyBinder(
            ReadDefinitions definitions,
            Function<String, Optional<TableDescriptor>> tables,
            Function<TableDescriptor, List<Index>> indexes,
            Map<String, List<RowPolicy>> policies) {
        this.definitions = definitions;
        this.tables = tables;
        this.indexes = indexes;
        this.policies = policies;
    }

    /** Why a policy cannot be enforced. */
    public Optional<String> problem(TableDescriptor table, RowPolicy policy) {
        String subject = "Policy '" + policy.name() + "' of table '" + table.name() + "' ";
        if (bind(table, policy) instanceof BoundCondition.Invalid invalid) {
            return Optional.of(subject + "is not valid: " + invalid.reason());
        } else if (reaches(table, policy, table.name(), policy, new HashSet<>())) {
            return Optional.of(
                    subject
                            + "has an infinite recursion: it reads that table under its policies. Read it in a SECURITY DEFINER function, or through a materialized view");
        }
        return policy.anyOf().stream()
                .flatMap(each -> problem(table, each).stream())
                .findFirst();
    }

    /** Whether a reader of the first policy could need the target's policies again. */
    private boolean reaches(TableDescriptor table, RowPolicy policy, String target, RowPolicy first, Set<String> seen) {
        return bind(table, policy)
                .tests()
                .flatMap(test -> test.tables().entrySet().stream())
                .filter(read -> !ReadCatalog.isReadAsOwner(read.getKey()))
                .map(Map.Entry::getValue)
                .anyMatch(read -> read.name().equals(target)
                        || (seen.add(read.name())
                                && policies.getOrDefault(read.name(), List.of()).stream()
                                        .anyMatch(next -> shareReaders(first, next)
                                                && reaches(read, next, target, first, seen))));
    }

    /** The served tables that a table's policies read, at any depth. */
    public Set<String> tablesReadBy(TableDescriptor table) {
        Set<String> found = new TreeSet<>();
        addTablesReadBy(table, found);
        return found;
    }

    private void addTablesReadBy(TableDescriptor table, Set<String> found) {
        for (RowPolicy policy : policies.getOrDefault(table.name(), List.of())) {
            bind(table, policy)
                    .tests()
                    .flatMap(test -> test.tables().values().stream())
                    .forEach(read -> {
                        if (found.add(read.name())) {
                            addTablesReadBy(read, found);
                        }
                    });
        }
    }

    private static boolean shareReaders(RowPolicy one, RowPolicy other) {
        return one.roles().contains(RowPolicy.PUBLIC)
                || Stream.concat(one.roles().stream(), one.members().stream())
                        .anyMatch(role -> other.appliesTo(role.equals(RowPolicy.TOKENS) ? null : role));
    }

    BoundCondition bind(TableDescriptor table, RowPolicy policy) {
        return bound.computeIfAbsent(new Key(table, policy.condition()), this::bind);
    }

    private BoundCondition bind(Key key) {
        String query = "SELECT true FROM public." + Token.identifier(RowTest.TESTED) + " AS "
                + Token.identifier(key.table.name()) + " WHERE (" + key.condition.using() + ")";
        try {
            return Clause.of(query).query() instanceof Query.Select select
                    ? divide(key, select, requireNonNull(select.where()), false)
                    : new BoundCondition.Invalid("It is not a condition");
        } catch (SqlFailure e) {
            return invalid(
                    e,
                    e.state() == SqlState.UNKNOWN_TABLE
                            ? "A policy can read only served tables, and plain views of them in PostgreSQL's dialect."
                            : e.hint());
        } catch (Refusal | MillraceException | ValidationException | DateTimeException e) {
            return invalid(e, null);
        }
    }

    private static BoundCondition invalid(RuntimeException error, @Nullable String hint) {
        return new BoundCondition.Invalid(
                error.getMessage() + (hint == null || hint.isEmpty() ? "" : ". " + hint.replaceFirst("\\.$", "")));
    }

    /** Negations move inward, which keeps SQL's rules for NULL. */
    private BoundCondition divide(Key key, Query.Select query, Expr condition, boolean isNegated) {
        String symbol = condition instanceof Expr.Operator operator ? operator.symbol() : "";
        List<Expr> parts = condition.children();
        if (symbol.equals("not")) {
            return divide(key, query, parts.get(0), !isNegated);
        } else if (symbol.equals("and") || symbol.equals("or")) {
            return new BoundCondition.Connected(
                    symbol.equals("and") != isNegated,
                    parts.stream()
                            .map(part -> divide(key, query, part, isNegated))
                            .toList());
        } else if (isNegated) {
            return test(key, query, new Expr.Operator(condition.at(), "not", List.of(condition)));
        }
        boolean isList = symbol.equals("?")
                && parts.size() == 2
                && parts.get(0).names().findAny().isEmpty();
        return test(key, query, isList ? new Expr.Operator(condition.at(), PolicyForms.LISTS, parts) : condition);
    }

    private BoundCondition test(Key key, Query.Select query, Expr condition) {
        ReadCatalog catalog = new ReadCatalog(
                definitions,
                name -> name.equals(RowTest.TESTED) ? Optional.of(key.table) : tables.apply(name),
                key.condition.path(),
                Instant.EPOCH.atZone(key.condition.zone() == null ? ZoneOffset.UTC : ZoneId.of(key.condition.zone())));
        catalog.bindPolicy();
        RowTest test = new RowTest(
                new QuerySyntax(new Query.Select(
                        query.at(),
                        false,
                        List.of(),
                        query.items(),
                        query.from(),
                        condition,
                        query.groupingSets(),
                        false,
                        null,
                        Map.of())),
                catalog,
                indexes);
        for (String function : test.sessionFunctions()) {
            if (!PolicySession.has(function)) {
                throw new SqlFailure(SqlState.NOT_SUPPORTED, function + "() has no value in a policy");
            }
        }
        return new BoundCondition.Test(test);
    }
}
