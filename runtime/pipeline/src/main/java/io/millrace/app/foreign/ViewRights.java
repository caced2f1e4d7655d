package io.millrace.app.foreign;

import io.millrace.app.foreign.ReadDemands.Demand;
import io.millrace.base.RowPolicy;
import io.millrace.connect.feed.ForeignAccess.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective rights on a view of a database.
 *
 * @param readers the roles that get the same rows from the imported view as from the database's; only {@link RowPolicy#PUBLIC} if all do
 * @param excluded by role, why it is not among them although the database may let it read
 * @param obstacle why none is, as a sentence
 * @param reached see {@link ReadDemands#reached}
 */
record ViewRights(
        List<String> readers,
        Map<String, String> excluded,
        @Nullable String obstacle,
        Set<String> reached,
        RightsStamp stamp) {

    static ViewRights of(AccessCatalog database, String view) {
        ReadDemands read = new ReadDemands(database, view);
        String obstacle = read.obstacles().stream().findFirst().orElse(null);
        List<String> readers = new ArrayList<>();
        Map<String, String> excluded = new TreeMap<>();
        Map<String, String> standings = new TreeMap<>();
        for (Role role : database.importedRoles()) {
            List<Demand> failed =
                    read.demands().stream().filter(each -> each.refuses(role)).toList();
            boolean reads = failed.isEmpty() && obstacle == null;
            if (reads) {
                readers.add(role.name());
            } else if (obstacle == null && failed.stream().allMatch(each -> each.doubt() != null)) {
                failed.stream()
                        .flatMap(each -> Stream.ofNullable(each.doubt()))
                        .forEach(doubt -> excluded.putIfAbsent(role.name(), doubt));
            }
            List<String> policies = read.policies().entrySet().stream()
                    .filter(each -> role.isAmong(each.getValue().roles()))
                    .map(Map.Entry::getKey)
                    .toList();
            standings.put(role.name(), RightsStamp.standing(reads, policies));
        }
        // A role cannot be excepted from a grant to PUBLIC.
        boolean isPublic = readers.size() == standings.size();
        readers.removeIf(role -> role.equals(RowPolicy.PUBLIC) != isPublic);
        return new ViewRights(readers, excluded, obstacle, read.reached(), RightsStamp.of(read.rules(), standings));
    }
}
