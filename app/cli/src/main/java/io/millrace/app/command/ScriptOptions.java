package io.millrace.app.command;

import io.millrace.app.control.FolderOption;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The SQL files of a command, and the values of their variables. */
final class ScriptOptions {
    @Parameters(paramLabel = "FILE.sql", arity = "0..*", description = "SQL files; they run as if they were one.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description =
                    "Value of the variable $${NAME} in the SQL. $${DATA} is the folder of the first file unless defined.")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Mixin
    private FolderOption folder = new FolderOption();

    @Mixin
    private DialectOption dialect = new DialectOption();

    Script read(Map<String, String> defaults) {
        return read(files(), variables(defaults));
    }

    /** The values of {@code ${NAME}}: those given, the defaults, and {@code ${DATA}}, the folder of the first file. */
    Map<String, String> variables(Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(folderOf(files));
        if (!files.isEmpty()) {
            all.putAll(ServiceSettings.enter(project()));
        }
        all.putAll(defaults);
        all.putAll(givenVariables());
        return all;
    }

    /** {@code ${DATA}}: where the first file is, and as a rule its data; nothing if there is no file. */
    static Map<String, String> folderOf(List<Path> files) {
        if (files.isEmpty()) {
            return Map.of();
        }
        Path folder = files.get(0).toAbsolutePath().normalize().getParent();
        return folder == null ? Map.of() : Map.of("DATA", folder.toString());
    }

    /** The project whose settings apply to the files. */
    Path project() {
        return folder.given().orElseGet(() -> StandaloneScript.projectOf(files().get(0)));
    }

    /** The project whose broker and tables the files can use. */
    Path folder() {
        return folder.orCurrent().normalize();
    }

    Optional<Path> givenFolder() {
        return folder.given();
    }

    /** Those that the command sets. */
    Map<String, String> givenVariables() {
        Map<String, String> given = new LinkedHashMap<>(dialect.asVariables());
        given.putAll(variables);
        return given;
    }

    /** At least one. */
    List<Path> files() {
        if (files.isEmpty()) {
            throw new MillraceException(ErrorCode.USAGE, "No SQL file is given", "Name one or more files.", null);
        }
        return files;
    }

    /** The same, or else the folder of {@code -C}. */
    List<Path> filesOrFolder() {
        return folder.given().filter(any -> files.isEmpty()).map(List::of).orElseGet(this::files);
    }

    static Script read(List<Path> files, Map<String, String> variables) {
        return Script.read(readFiles(files), variables);
    }

    private static List<SqlFile> readFiles(List<Path> files) {
        List<SqlFile> texts = new ArrayList<>();
        for (Path file : files) {
            texts.add(readFile(file));
        }
        return texts;
    }

    static SqlFile readFile(Path file) {
        try {
            return new SqlFile(file.toString(), Files.readString(file));
        } catch (NoSuchFileException e) {
            throw new MillraceException(ErrorCode.USAGE, "There is no file " + file, null, e);
        } catch (AccessDeniedException e) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "File " + file + " cannot be read: permission denied",
                    "Check its permissions.",
                    e);
        } catch (MalformedInputException e) {
            throw new MillraceException(ErrorCode.USAGE, "File " + file + " is not UTF-8 text", null, e);
        } catch (IOException e) {
            String what = Files.isDirectory(file) ? "It is a directory" : e.getMessage();
            throw new MillraceException(ErrorCode.USAGE, "File " + file + " cannot be read: " + what, null, e);
        }
    }
}
