package io.millrace.app.command;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Permission;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.serve.table.RowPolicies;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tells the author of a project that is not closed by default what every user can read. */
final class OpenRelations {
    private static final int MAX_NAMES = 10;

    private OpenRelations() {}

    /** Empty if there is nothing to tell. It knows the files, and not the ACLs of the broker. */
    static Optional<String> note(Path folder, ProjectCatalog catalog) {
        ProjectPolicies files = new ProjectPolicies(folder, catalog, null);
        RowPolicies inForce = files.inForce();
        List<String> open = files.privileges().relations().names().stream()
                .filter(name -> !inForce.byTable().containsKey(name))
                .filter(name -> inForce.privileges()
                                .of(name)
                                .of(RowPolicy.PUBLIC, Privilege.SELECT)
                                .level()
                        == Permission.Level.DEFAULT)
                .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", open.subList(0, Math.min(MAX_NAMES, open.size())))
                + (open.size() > MAX_NAMES ? " and " + (open.size() - MAX_NAMES) + " more" : "");
        return Optional.of(
                "Every user can read these relations and their topics, unless an ACL restricts them: " + names
                        + ".\nTo close all that is not granted, write this into access.sql:\n"
                        + "  ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM PUBLIC;");
    }
}
