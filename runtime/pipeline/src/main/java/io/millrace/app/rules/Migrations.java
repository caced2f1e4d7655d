package io.millrace.app.rules;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The files that may be the migrations of a database: those of a subfolder that does not run and creates tables. Their policies and privileges count
 * like any others, but one about an object that the project lacks is not a mistake.
 */
final class Migrations {
    /** Matched against the text, since a database's own SQL may not be readable here. */
    private static final Pattern CREATES_TABLE = Pattern.compile("(?i)\\bCREATE\\s+TABLE\\b");

    private final ProjectCatalog catalog;
    private final Set<String> folders;

    Migrations(ProjectCatalog catalog) {
        this.catalog = catalog;
        this.folders = catalog.files().stream()
                .filter(file -> !catalog.runs(file)
                        && CREATES_TABLE.matcher(file.source().text()).find())
                .map(Migrations::topFolderOf)
                .collect(Collectors.toSet());
    }

    /** Some tools give each migration a folder of its own. */
    private static String topFolderOf(ProjectFile file) {
        return file.path().substring(0, file.path().indexOf('/') + 1);
    }

    boolean contains(ProjectFile file) {
        return !catalog.runs(file)
                && folders.contains(topFolderOf(file))
                && !file.source().text().toUpperCase(Locale.ROOT).contains("MATERIALIZED");
    }
}
