package io.millrace.app.rules;

import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Who gains and loses which privileges, with the members of roles. */
public final class PrivilegeChanges {
    /** The others allow nothing here. */
    private static final List<Privilege> ENFORCED = List.of(
            Privilege.SELECT,
            Privilege.INSERT,
            Privilege.UPDATE,
            Privilege.DELETE,
            Privilege.TRUNCATE,
            Privilege.HISTORY);

    private PrivilegeChanges() {}

    public record Change(String relation, boolean isGain, List<Privilege> privileges, List<String> grantees) {
        public String describe() {
            return privileges.stream().map(Privilege::name).collect(Collectors.joining(", "))
                    + (isGain ? " to " : " from ")
                    + PrivilegeStatement.roleList(grantees);
        }
    }

    /** For the relations that the second knows. Of a new one, it tells who can read it. */
    public static List<Change> between(AcceptedPrivileges before, AcceptedPrivileges after) {
        List<Change> changes = new ArrayList<>();
        Set<String> names = new TreeSet<>(after.relations().keySet());
        names.retainAll(after.known());
        for (String name : names) {
            boolean isNew =
                    !before.known().contains(name) && !before.relations().containsKey(name);
            RelationPrivileges old = isNew ? RelationPrivileges.CLOSED : before.of(name);
            List<Privilege> told = isNew ? List.of(Privilege.SELECT) : ENFORCED;
            if (!old.equals(after.of(name))) {
                add(changes, name, false, told, after.of(name), old);
                add(changes, name, true, told, old, after.of(name));
            }
        }
        return changes;
    }

    private static void add(
            List<Change> changes,
            String relation,
            boolean isGain,
            List<Privilege> told,
            RelationPrivileges without,
            RelationPrivileges with) {
        Map<List<String>, List<Privilege>> byGrantees = new LinkedHashMap<>();
        told.forEach(privilege -> byGrantees
                .computeIfAbsent(with.gainedSince(without, privilege), first -> new ArrayList<>())
                .add(privilege));
        byGrantees.remove(List.<String>of());
        byGrantees.forEach((grantees, privileges) -> changes.add(new Change(relation, isGain, privileges, grantees)));
    }
}
