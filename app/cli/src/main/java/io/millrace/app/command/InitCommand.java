package io.millrace.app.command;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace init}: a small project to start from. */
@Command(
        name = "init",
        description = "Create a small project: a source, two layers and a test. No file is overwritten.",
        mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
    private static final List<String> FILES =
            List.of("sources.sql", "paid_orders.sql", "revenue.sql", "tests/revenue.sql");

    private static final String SETTINGS = "millrace.yaml";

    /** The other files are valid in both dialects. */
    private static final List<String> OF_POSTGRES = List.of(SETTINGS, "sources.sql");

    @Parameters(paramLabel = "FOLDER", arity = "0..1", description = "Where to create it. Default: the current folder.")
    private Path folder = Path.of(".");

    @Option(
            names = "--dialect",
            paramLabel = "flink|postgres",
            description = "The project's SQL dialect. Default: flink.")
    private SqlDialect dialect = SqlDialect.FLINK;

    @Override
    public Integer call() {
        List<String> files = dialect == SqlDialect.FLINK
                ? FILES
                : Stream.concat(Stream.of(SETTINGS), FILES.stream()).toList();
        List<String> existing = files.stream()
                .filter(name -> Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
        if (!existing.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "'" + folder + "' already has " + String.join(", ", existing) + "; nothing was written",
                    "Name a new folder: millrace init my-project",
                    null);
        }
        try {
            Files.createDirectories(folder.resolve("tests"));
            for (String name : files) {
                boolean isOwn = dialect == SqlDialect.POSTGRES && OF_POSTGRES.contains(name);
                try (InputStream template =
                        InitCommand.class.getResourceAsStream((isOwn ? "init/postgres/" : "init/") + name)) {
                    Files.copy(Objects.requireNonNull(template, name), folder.resolve(name));
                }
                System.out.println(folder.resolve(name).normalize());
            }
            if (!Files.exists(folder.resolve(".gitignore"), LinkOption.NOFOLLOW_LINKS)) {
                Files.writeString(folder.resolve(".gitignore"), ".millrace/\n");
            }
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "The project cannot be created in '" + folder + "': " + e, null, e);
        }
        System.err.println("""

                Next, in that folder:
                  millrace test
                  millrace up
                  millrace send orders '{"id": 1, "country": "no", "amount": 19.90, "status": "paid"}'
                  millrace sql "SELECT * FROM revenue"\
                """);
        return 0;
    }
}
