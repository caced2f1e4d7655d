package io.millrace.base.privileges;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The roles of a project. A stored format.
 *
 * @param created those of {@code CREATE ROLE}
 * @param members by role, its direct members: users and other roles
 */
public record Roles(Set<String> created, Map<String, Set<String>> members) {
    public static final Roles NONE = new Roles(Set.of(), Map.of());

    public Roles {
        created = Set.copyOf(created);
        members = Map.copyOf(members);
    }

    /** At any depth. */
    public Set<String> membersOf(Collection<String> roles) {
        Set<String> found = new TreeSet<>();
        Deque<String> pending = new ArrayDeque<>(roles);
        while (!pending.isEmpty()) {
            for (String member : members.getOrDefault(pending.pop(), Set.of())) {
                if (found.add(member)) {
                    pending.add(member);
                }
            }
        }
        return found;
    }

    /** Whether the first is the second, or a member of it. */
    public boolean belongsTo(String member, String role) {
        return member.equals(role) || membersOf(List.of(role)).contains(member);
    }
}
