package io.millrace.app.foreign;

import io.millrace.app.rules.Withheld;
import io.millrace.connect.feed.ForeignAccess.Role;
import io.millrace.planner.catalog.ProjectCatalog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds from whom imported views are withheld, because the database may show them less than it did at the import. */
final class Restrictions {
    private Restrictions() {}

    /** By name, the views whose files do not say what the database's rights were. That needs no database. */
    static Map<String, Withheld> unrecorded(ProjectCatalog catalog, ForeignServer server) {
        Map<String, Withheld> found = new TreeMap<>();
        Drift.stamped(catalog, server).values().stream()
                .filter(stamp -> stamp.kind().equals(ImportStamp.VIEW) && stamp.rights() == null)
                .forEach(stamp -> found.put(stamp.name(), Withheld.fromAll(server.name())));
        return found;
    }

    /** By the names of views. A new definition at any depth counts as a restriction, since it may hide rows or columns. */
    static Map<String, Withheld> find(
            ProjectCatalog catalog, ForeignServer server, DatabaseDefinitions database, List<Drift> drift) {
        Set<String> redefined = drift.stream()
                .filter(each -> each.change() != Drift.Change.RIGHTS)
                .map(each -> each.kind() + " " + each.name())
                .collect(Collectors.toSet());
        Set<String> roles =
                database.access().importedRoles().stream().map(Role::name).collect(Collectors.toSet());
        Map<String, Withheld> found = new TreeMap<>();
        for (ImportStamp stamp : Drift.stamped(catalog, server).values()) {
            if (!stamp.kind().equals(ImportStamp.VIEW)) {
                continue;
            }
            RightsStamp then = stamp.rights();
            ViewRights now = database.rights(stamp.name()).orElse(null);
            if (then == null
                    || now == null
                    || !database.procedures(stamp.kind(), stamp.name()).equals(stamp.procedures())
                    || !then.rules().equals(now.stamp().rules())
                    || !Collections.disjoint(now.reached(), redefined)) {
                found.put(stamp.name(), Withheld.fromAll(server.name()));
                continue;
            }
            Set<String> restricted = then.restrictedIn(now.stamp(), roles);
            if (!restricted.isEmpty()) {
                Set<String> others = new TreeSet<>(roles);
                others.removeAll(restricted);
                found.put(stamp.name(), Withheld.from(server.name(), restricted, others));
            }
        }
        return found;
    }
}
