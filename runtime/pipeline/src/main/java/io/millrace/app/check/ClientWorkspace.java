package io.millrace.app.check;

import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The workspace of a command for which the server checks a project. It declines whatever would give another result than in the command's own
 * process, or would change the server. For one thread and one check.
 */
public final class ClientWorkspace implements Workspace {
    /** Options whose values may be local paths. */
    private static final Pattern PATH_OPTION =
            Pattern.compile("(?i).*(path|file|dir|directory|location|warehouse|store|cert|certificate)s?");

    private static final Pattern ABSOLUTE = Pattern.compile("/.*|[a-z][a-z0-9]*:/.*");

    private final Path directory;
    private final boolean isOwnDirectory;

    /** Remembered, because the planner may turn any exception into a diagnostic. */
    private @Nullable DeclinedException declined;

    /** The command has to do the work itself. */
    public static final class DeclinedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public DeclinedException(String reason) {
            super(reason);
        }
    }

    /** @param directory the command's working directory */
    public ClientWorkspace(Path directory) {
        this.directory = directory;
        this.isOwnDirectory = directory.equals(Path.of("").toAbsolutePath());
    }

    /**
     * Runs a check that uses this workspace.
     *
     * @throws DeclinedException if its result must not be used
     */
    public <T> T run(Supplier<T> check) {
        T result = Secrets.withoutSecrets(() -> decline("planning needs a secret"), check);
        if (declined != null) {
            throw declined;
        }
        return result;
    }

    private DeclinedException decline(String reason) {
        declined = new DeclinedException(reason);
        return declined;
    }

    @Override
    public Path resolve(Path given) {
        return directory.resolve(given);
    }

    @Override
    public SqlFile read(Path given) {
        try {
            return new SqlFile(given.toString(), SqlFile.read(resolve(given)).text());
        } catch (MillraceException e) {
            throw decline(given + " cannot be read");
        }
    }

    @Override
    public void admit(List<ProjectFile> files, List<Map.Entry<String, String>> options) {
        for (ProjectFile file : files) {
            Script script = file.script();
            if (script != null) {
                script.statements().forEach(this::admitStatement);
            }
        }
        for (Map.Entry<String, String> option : options) {
            if (!isOwnDirectory
                    && PATH_OPTION.matcher(option.getKey()).matches()
                    && !ABSOLUTE.matcher(option.getValue()).matches()) {
                throw decline("'" + option.getKey() + "' may be relative to another directory");
            }
        }
    }

    @Override
    public FunctionFolder functions(Path project) {
        if (!FunctionFolder.list(resolve(project)).isEmpty()) {
            throw decline("functions run in the command's environment");
        }
        return FunctionFolder.NONE;
    }

    private void admitStatement(SqlStatement statement) {
        if (statement.kind() == StatementKind.CREATE_CATALOG
                || !statement.literalsAfter("JAR").isEmpty()) {
            throw decline("the project opens a catalog or a jar");
        } else if (statement.isPythonFunction()) {
            throw decline("functions run in the command's environment");
        }
    }

    @Override
    public FileTables restrict(FileTables files) {
        return new FileTables() {
            @Override
            public Table find(String path, Map<String, String> options) {
                throw decline("planning reads " + path);
            }

            @Override
            public Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
                throw decline("the columns of a table are inferred");
            }

            @Override
            public void configure(Map<String, String> settings) {
                if (settings.keySet().stream()
                        .anyMatch(
                                key -> Placeholders.STORAGE_SETTING.matcher(key).matches())) {
                    throw decline("the settings of file systems apply to the whole process");
                }
            }
        };
    }
}
