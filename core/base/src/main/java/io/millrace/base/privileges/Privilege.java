package io.millrace.base.privileges;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** PostgreSQL's privileges on relations and schemas, in the order in which it prints their letters, and {@link #HISTORY}. */
public enum Privilege {
    INSERT('a'),
    SELECT('r'),
    UPDATE('w'),
    DELETE('d'),
    TRUNCATE('D'),
    REFERENCES('x'),
    TRIGGER('t'),
    /** With {@link #SELECT}, reading the rows and columns that a relation has had, as its topics keep them. */
    HISTORY('H'),
    USAGE('U'),
    CREATE('C');

    public static final List<Privilege> ON_RELATIONS =
            List.of(INSERT, SELECT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER, HISTORY);
    public static final List<Privilege> ON_SCHEMAS = List.of(USAGE, CREATE);

    private final char letter;

    Privilege(char letter) {
        this.letter = letter;
    }

    boolean isIn(String letters) {
        return letters.indexOf(letter) >= 0;
    }

    static List<Privilege> of(String letters) {
        return Stream.of(values()).filter(each -> each.isIn(letters)).toList();
    }

    static String letters(Collection<Privilege> privileges) {
        return privileges.stream()
                .sorted()
                .distinct()
                .map(each -> String.valueOf(each.letter))
                .collect(Collectors.joining());
    }
}
