package io.millrace.base.privileges;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.millrace.base.RowPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Who has which privileges on one object. A stored format.
 *
 * @param items by grantee, the letters of PostgreSQL's {@code aclitem}
 */
public record Acl(@JsonValue Map<String, String> items) {
    /** The grantee for what {@code PUBLIC} has without a {@code GRANT} on the object. No role can have this name. */
    public static final String BY_DEFAULT = "*";

    public static final Acl EMPTY = new Acl(Map.of());

    /** Denies nobody anything. */
    public static final Acl UNRESTRICTED = of(List.of(BY_DEFAULT), List.of(Privilege.values()));

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Acl {
        Map<String, String> sorted = new TreeMap<>(items);
        sorted.values().removeIf(String::isEmpty);
        items = Collections.unmodifiableMap(sorted);
    }

    public static Acl of(Collection<String> grantees, Collection<Privilege> privileges) {
        Map<String, String> items = new TreeMap<>();
        grantees.forEach(grantee -> items.put(grantee, Privilege.letters(privileges)));
        return new Acl(items);
    }

    public Set<String> grantees() {
        return items.keySet();
    }

    /** Those of its own item, without what it has through {@code PUBLIC}. */
    public List<Privilege> of(String grantee) {
        return Privilege.of(items.getOrDefault(grantee, ""));
    }

    public boolean names(String grantee, Privilege privilege) {
        return privilege.isIn(items.getOrDefault(grantee, ""));
    }

    public Permission.Level levelOf(String grantee, Privilege privilege) {
        if (names(grantee, privilege) && !isEverybody(grantee)) {
            return Permission.Level.NAMED;
        } else if (names(RowPolicy.PUBLIC, privilege)) {
            return Permission.Level.PUBLIC;
        }
        return names(BY_DEFAULT, privilege) ? Permission.Level.DEFAULT : Permission.Level.NONE;
    }

    public static boolean isEverybody(String grantee) {
        return grantee.equals(RowPolicy.PUBLIC) || grantee.equals(BY_DEFAULT);
    }

    public Acl plus(Acl other) {
        Map<String, String> all = new TreeMap<>(items);
        other.items.forEach((grantee, letters) ->
                all.merge(grantee, letters, (own, more) -> Privilege.letters(Privilege.of(own + more))));
        return new Acl(all);
    }

    /** What {@code PUBLIC} loses, it also loses {@link #BY_DEFAULT}. */
    public Acl minus(Acl other) {
        Map<String, String> rest = new TreeMap<>(items);
        rest.replaceAll((grantee, letters) -> {
            List<Privilege> kept = new ArrayList<>(Privilege.of(letters));
            kept.removeAll(other.of(grantee.equals(BY_DEFAULT) ? RowPolicy.PUBLIC : grantee));
            return Privilege.letters(kept);
        });
        return new Acl(rest);
    }

    /** Gives everybody what both give them. */
    public Acl intersection(Acl other) {
        return equals(other) ? this : coveredBy(other).plus(other.coveredBy(this));
    }

    private Acl coveredBy(Acl other) {
        Map<String, String> rest = new TreeMap<>(items);
        rest.replaceAll((grantee, letters) -> Privilege.letters(Privilege.of(letters).stream()
                .filter(privilege -> grantee.equals(RowPolicy.PUBLIC)
                        ? other.names(grantee, privilege)
                        : other.levelOf(grantee, privilege) != Permission.Level.NONE)
                .toList()));
        return new Acl(rest);
    }

    /** Passes the privileges of each grantee to some others, in place of itself. */
    public Acl passedTo(Function<String, Stream<String>> others) {
        Map<String, String> all = new TreeMap<>();
        items.forEach((grantee, letters) ->
                others.apply(grantee).forEach(other -> all.merge(other, letters, String::concat)));
        all.replaceAll((grantee, letters) -> Privilege.letters(Privilege.of(letters)));
        return new Acl(all);
    }
}
