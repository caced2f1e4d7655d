package io.millrace.app.foreign;

import io.millrace.connect.feed.ForeignSchema;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An imported view or function that its database has changed since.
 *
 * @param path its file in the project
 * @param isEdited whether the user has changed that file too
 * @param affected the paths of that file and of the imported views that call the function
 */
public record Drift(Change change, String kind, String name, String path, boolean isEdited, Set<String> affected) {
    public enum Change {
        REPLACED,
        DROPPED,
        /** The view is the same, but not a function for which the project has a replacement. */
        PROCEDURE,
        /** The view is the same, but not who may read which of its rows. */
        RIGHTS
    }

    /** Whether any file follows a definition of the server. */
    static boolean canOccur(ProjectCatalog catalog, ForeignServer server) {
        return !stamped(catalog, server).isEmpty();
    }

    static Map<ProjectFile, ImportStamp> stamped(ProjectCatalog catalog, ForeignServer server) {
        Map<ProjectFile, ImportStamp> found = new LinkedHashMap<>();
        catalog.files()
                .forEach(file -> ImportStamp.of(file.source().text())
                        .filter(stamp -> stamp.server().equals(server.name()))
                        .ifPresent(stamp -> found.put(file, stamp)));
        return found;
    }

    static List<Drift> find(ProjectCatalog catalog, ForeignServer server, DatabaseDefinitions database) {
        Map<ProjectFile, ImportStamp> stamped = stamped(catalog, server);
        List<Drift> found = new ArrayList<>();
        stamped.forEach((file, stamp) -> {
            Change change = changeOf(stamp, database);
            if (change != null) {
                Set<String> affected = new TreeSet<>(Set.of(file.path()));
                stamped.forEach((other, its) -> {
                    if (stamp.kind().equals(ImportStamp.FUNCTION) && calls(its, stamp.name(), database)) {
                        affected.add(other.path());
                    }
                });
                found.add(new Drift(
                        change,
                        stamp.kind(),
                        stamp.name(),
                        file.path(),
                        stamp.isEdited(file.source().text()),
                        affected));
            }
        });
        return found;
    }

    private static @Nullable Change changeOf(ImportStamp stamp, DatabaseDefinitions database) {
        String now = database.digest(stamp.kind(), stamp.name()).orElse(null);
        if (now == null) {
            return Change.DROPPED;
        } else if (!now.equals(stamp.definition())) {
            return Change.REPLACED;
        } else if (stamp.kind().equals(ImportStamp.VIEW)
                && !database.rights(stamp.name()).orElseThrow().stamp().equals(stamp.rights())) {
            return Change.RIGHTS;
        }
        return database.procedures(stamp.kind(), stamp.name()).equals(stamp.procedures()) ? null : Change.PROCEDURE;
    }

    /** Whether an import writes its file again. */
    boolean isOutdated() {
        return change == Change.REPLACED || change == Change.RIGHTS;
    }

    private static boolean calls(ImportStamp stamp, String function, DatabaseDefinitions database) {
        ForeignSchema.View view =
                stamp.kind().equals(ImportStamp.VIEW) ? database.views().get(stamp.name()) : null;
        return view != null
                && database.calledBy(view, any -> true).stream()
                        .map(DatabaseDefinitions::nameOf)
                        .anyMatch(function::equals);
    }

    /** What has happened, as a clause. */
    public String fact() {
        return switch (change) {
            case REPLACED -> "the database has replaced " + kind + " " + name + " since it was imported";
            case DROPPED -> "the database has dropped " + kind + " " + name + " since it was imported";
            case PROCEDURE -> "the database has replaced a procedural function that view " + name + " calls";
            case RIGHTS -> "the database has other rights on view " + name + " than those that were imported";
        };
    }

    public String advice() {
        return switch (change) {
            case REPLACED, RIGHTS ->
                isEdited
                        ? "You have edited " + path + ", so 'millrace import' writes the new definition beside it."
                        : "'millrace import' takes it over.";
            case DROPPED -> "Delete " + path + ", or its first line to keep it as your own.";
            case PROCEDURE -> "Compare your replacement with it, and then run 'millrace import'.";
        };
    }
}
