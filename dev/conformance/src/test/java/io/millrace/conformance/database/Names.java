package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.List;

/** Names that a query uses once. */
final class Names {
    private int tables;
    private int columns;

    String table() {
        return "t" + ++tables;
    }

    String column() {
        return "c" + ++columns;
    }

    /** What stands behind FROM for a table or a query in parentheses. */
    Query aliased(String text, List<Field> fields) {
        String alias = table();
        List<Field> named = new ArrayList<>();
        fields.forEach(field -> named.add(field.named(alias + "." + field.name())));
        return new Query(text + " AS " + alias, named);
    }

    Query aliased(InputTable table) {
        return aliased(table.name(), table.fields());
    }
}
