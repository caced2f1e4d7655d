package io.millrace.base.privileges;

import io.millrace.base.RowPolicy;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The privileges on one relation. A stored format.
 *
 * @param granted as the statements have them, which the catalog shows
 * @param effective those in force, with the members of roles, and with the privileges on the relation's schema
 * @param revoked the users from whom a statement has revoked {@code SELECT}
 */
public record RelationPrivileges(Acl granted, Acl effective, Set<String> revoked) {
    /** Of a relation that no statement concerns. Nobody has a privilege, but the ACLs of Kafka that name a user still count. */
    public static final RelationPrivileges CLOSED =
            new RelationPrivileges(Acl.EMPTY, Acl.of(List.of(Acl.BY_DEFAULT), Privilege.ON_SCHEMAS), Set.of());

    public RelationPrivileges {
        Objects.requireNonNull(granted);
        Objects.requireNonNull(effective);
        revoked = Collections.unmodifiableSet(new TreeSet<>(revoked));
    }

    /** @param grantee a user, a role, or {@link RowPolicy#TOKENS} */
    public Permission of(String grantee, Privilege privilege) {
        return effective.levelOf(grantee, Privilege.USAGE) == Permission.Level.NONE
                ? Permission.REVOKED
                : new Permission(effective.levelOf(grantee, privilege), revoked.contains(grantee));
    }

    /** For reading what the relation has held, which needs both privileges. */
    public Permission ofHistory(String grantee) {
        return of(grantee, Privilege.SELECT).and(of(grantee, Privilege.HISTORY));
    }

    /** Gives everybody what both give them. */
    public RelationPrivileges intersection(RelationPrivileges other) {
        Set<String> both = new TreeSet<>(revoked);
        both.addAll(other.revoked);
        return new RelationPrivileges(granted, effective.intersection(other.effective), both);
    }

    /** Those who have a privilege here and lack it in the other, with {@link RowPolicy#PUBLIC} for everybody. */
    public List<String> gainedSince(RelationPrivileges other, Privilege privilege) {
        Set<String> candidates = new TreeSet<>(effective.grantees());
        candidates.addAll(other.effective.grantees());
        candidates.add(RowPolicy.PUBLIC);
        candidates.remove(Acl.BY_DEFAULT);
        candidates.removeIf(each ->
                !of(each, privilege).isHeld() || other.of(each, privilege).isHeld());
        return candidates.contains(RowPolicy.PUBLIC) ? List.of(RowPolicy.PUBLIC) : List.copyOf(candidates);
    }
}
