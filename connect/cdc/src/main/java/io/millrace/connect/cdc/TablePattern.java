package io.millrace.connect.cdc;

import io.debezium.function.Predicates;
import io.millrace.data.NearestName;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which tables a feed reads, matched as Debezium matches them: by regular expressions, whatever the case. */
final class TablePattern {
    static final String SETTING = "table.include.list";
    static final String DATABASES = "database.include.list";

    private final Predicate<String> includes;

    TablePattern(String expressions) {
        this.includes = Predicates.includes(expressions);
    }

    /** Debezium's expression for the tables of a schema or database; both may be expressions themselves. */
    static String of(String namespace, String table) {
        return "(" + namespace + ")\\.(" + table + ")";
    }

    /** @param name schema or database, a dot, and the table */
    boolean matches(String name) {
        return includes.test(name);
    }

    /** @param existing the names of the tables that there are */
    static Finding noTable(String wanted, Collection<String> existing) {
        return Finding.inDatabase(
                "the database has no table " + wanted + " that this user can see",
                NearestName.of(wanted, existing)
                        .map(nearest -> "Did you mean " + nearest + "?")
                        .orElse("Check 'table-name' and the user's privileges, or create the table."));
    }

    /** Gives the expression that matches only one of some names. Debezium splits its list at commas. */
    static UnaryOperator<String> literals(Stream<String> names) {
        Map<String, Long> spellings = names.distinct()
                .collect(Collectors.groupingBy(name -> name.toLowerCase(Locale.ROOT), Collectors.counting()));
        return name -> {
            String escaped =
                    name.replaceAll("[\\\\^$.|?*+()\\[\\]{}]", "\\\\$0").replace(",", "\\x2C");
            return spellings.getOrDefault(name.toLowerCase(Locale.ROOT), 1L) > 1 ? "(?-i:" + escaped + ")" : escaped;
        };
    }
}
