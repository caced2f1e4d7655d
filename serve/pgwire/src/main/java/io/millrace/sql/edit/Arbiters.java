package io.millrace.sql.edit;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Write;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The constraints whose conflicts an {@code ON CONFLICT} handles.
 *
 * @param hasKey whether the primary key is one of them
 */
record Arbiters(boolean hasKey, List<TableRules.Unique> uniques) {
    static Arbiters of(Write.OnConflict clause, TableRules rules, QuerySyntax syntax) {
        TableDescriptor table = rules.descriptor();
        List<TableRules.Unique> all = rules.constraints().uniques();
        String keyName = rules.constraints().keyName();
        boolean isKeyed = !GeneratedKey.isIn(table);
        Expr.Name named = clause.constraint();
        if (named == null && clause.keys().isEmpty() && !clause.updates()) {
            return new Arbiters(isKeyed, all);
        }
        Arbiters found;
        if (clause.keys().isEmpty()) {
            String name = named == null ? keyName : named.parts().getFirst();
            found = new Arbiters(
                    isKeyed && name.equalsIgnoreCase(keyName),
                    all.stream()
                            .filter(each -> each.name().equalsIgnoreCase(name))
                            .toList());
        } else {
            var unused = WritePlan.positions(
                    clause.keys().stream()
                            .map(Clause::expression)
                            .filter(Expr.Name.class::isInstance)
                            .map(Expr.Name.class::cast)
                            .toList(),
                    table,
                    syntax);
            Set<String> wanted = spellings(clause.keys().stream());
            found = new Arbiters(
                    isKeyed
                            && wanted.equals(table.primaryKey().stream()
                                    .map(name -> name.toLowerCase(Locale.ROOT))
                                    .collect(Collectors.toSet())),
                    all.stream()
                            .filter(each -> (!each.isPartial() || clause.isPartial())
                                    && wanted.equals(
                                            spellings(each.keys().stream().map(key -> Clause.of(key)))))
                            .toList());
        }
        if (found.hasKey || !found.uniques.isEmpty()) {
            return found;
        }
        String hint = Stream.concat(
                        Stream.of(
                                isKeyed
                                        ? keyName + " (" + String.join(", ", table.primaryKey()) + ")"
                                        : "no primary key"),
                        all.stream()
                                .map(each -> each.name() + " (" + String.join(", ", each.keys())
                                        + (each.isPartial() ? ") WHERE …" : ")")))
                .collect(Collectors.joining(", and ", "\"" + table.name() + "\" has ", "."));
        throw named != null
                ? new SqlFailure(
                        SqlState.UNKNOWN_SETTING,
                        "constraint \"" + named.parts().getFirst() + "\" for table \"" + table.name()
                                + "\" does not exist",
                        hint,
                        syntax.offsetOf(named.at()))
                : new SqlFailure(
                        SqlState.BAD_COLUMN_REFERENCE,
                        "there is no unique constraint matching the ON CONFLICT specification",
                        hint,
                        clause.keys().isEmpty()
                                ? -1
                                : syntax.offsetOf(clause.keys().getFirst().at()));
    }

    /** Without the parentheses and casts to text that pg_dump adds. */
    private static Set<String> spellings(Stream<Clause> keys) {
        return keys.map(key -> key.tokens().stream()
                        .filter(token -> !token.is("(") && !token.is(")"))
                        .map(token -> token.kind() == Token.Kind.STRING
                                ? token.text()
                                : token.value().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(" "))
                        .replace(" :: text", ""))
                .collect(Collectors.toSet());
    }
}
