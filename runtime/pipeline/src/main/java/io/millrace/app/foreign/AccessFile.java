package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.postgres.syntax.Clause;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The file in which an import creates the database's roles. Their grants are in the files of the views. */
public final class AccessFile {
    public static final String PATH = "access.sql";

    /** What a new project begins with. */
    public static final String HEADER = """
            -- Who can read what, once the server has logins ('millrace secure'). Only operators need no grant.
            -- The file of an imported view has the database's grants. Write your own here.
            """;

    private AccessFile() {}

    /**
     * Its text after an import.
     *
     * @param missing the roles that imported files name, and that the project does not create
     * @param unrecorded the views whose grants an import has written into this file, without their {@link RightsStamp}
     */
    static String updated(String text, Set<String> missing, Collection<View> unrecorded) {
        String kept = text;
        for (View view : unrecorded) {
            String grant =
                    SchemaFile.escaped("GRANT SELECT ON " + SchemaFile.name(view.schema(), view.name()) + " TO ");
            kept = kept.replaceAll(
                    "(?m)^" + Pattern.quote(grant) + ".*;$", "-- $0 The database's grants are in the view's file.");
        }
        Set<String> roles = new TreeSet<>(missing);
        roles.removeAll(Set.of(RowPolicy.PUBLIC, RowPolicy.TOKENS));
        return roles.isEmpty()
                ? kept
                : kept + "\n-- The database's roles. GRANT role TO user gives one to a user.\n"
                        + SchemaFile.escaped(roles.stream()
                                .map(role -> "CREATE ROLE " + Clause.quoted(role) + ";\n")
                                .collect(Collectors.joining()));
    }

    static String roleList(List<String> roles) {
        return roles.stream()
                .map(role -> role.equals(RowPolicy.PUBLIC) ? "PUBLIC" : Clause.quoted(role))
                .collect(Collectors.joining(", "));
    }
}
