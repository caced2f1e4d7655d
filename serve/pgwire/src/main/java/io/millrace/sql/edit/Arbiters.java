package io.millrace.sql.edit;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The constraints whose conflicts an {@code ON CONFLICT} handles.
 *
 * @param hasKey whether the primary key is one of them
 */
record Arbiters(boolean hasKey, List<TableRules.Unique> uniques) {
    static Arbiters of(WriteSyntax syntax, TableRules rules) {
        TableDescriptor table = rules.descriptor();
        List<TableRules.Unique> all = rules.constraints().uniques();
        String keyName = rules.constraints().keyName();
        boolean isKeyed = !GeneratedKey.isIn(table);
        Token named = syntax.constraint;
        if (named == null && syntax.conflictKeys.isEmpty() && syntax.onConflict != WriteSyntax.OnConflict.UPDATE) {
            return new Arbiters(isKeyed, all);
        }
        Arbiters found;
        if (syntax.conflictKeys.isEmpty()) {
            String name = named == null ? keyName : named.text();
            found = new Arbiters(
                    isKeyed && name.equalsIgnoreCase(keyName),
                    all.stream()
                            .filter(each -> each.name().equalsIgnoreCase(name))
                            .toList());
        } else {
            var unused = WritePlan.resolve(
                    syntax.conflictKeys.stream()
                            .filter(key -> key.size() == 1)
                            .map(key -> key.get(0))
                            .toList(),
                    table);
            Set<String> wanted = spellings(syntax.conflictKeys.stream());
            found = new Arbiters(
                    isKeyed
                            && wanted.equals(table.primaryKey().stream()
                                    .map(name -> name.toLowerCase(Locale.ROOT))
                                    .collect(Collectors.toSet())),
                    all.stream()
                            .filter(each -> (!each.isPartial() || syntax.hasConflictCondition)
                                    && wanted.equals(spellings(each.keys().stream()
                                            .map(key -> Statements.of(key).get(0)))))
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
                        "constraint \"" + named.text() + "\" for table \"" + table.name() + "\" does not exist",
                        hint,
                        named.offset())
                : new SqlFailure(
                        SqlState.BAD_COLUMN_REFERENCE,
                        "there is no unique constraint matching the ON CONFLICT specification",
                        hint,
                        syntax.conflictKeys.isEmpty()
                                ? -1
                                : syntax.conflictKeys.get(0).get(0).offset());
    }

    /** Without the parentheses and casts to text that pg_dump adds. */
    private static Set<String> spellings(Stream<List<Token>> keys) {
        return keys.map(key -> {
                    StringJoiner text = new StringJoiner(" ");
                    for (Tokens in = new Tokens(key); !in.isAtEnd(); ) {
                        if (!in.takeAny("(", ")") && !in.take("::", "text")) {
                            Token token = in.next();
                            text.add(token.isName() ? token.text().toLowerCase(Locale.ROOT) : token.sql());
                        }
                    }
                    return text.toString();
                })
                .collect(Collectors.toSet());
    }
}
