package io.millrace.app.command;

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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The SQL files of a command, and the values of their variables. */
final class ScriptOptions {
    @Parameters(paramLabel = "FILE.sql", arity = "1..*", description = "SQL files; they run as if they were one.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description =
                    "Value of the variable $${NAME} in the SQL. $${DATA} is the folder of the first file unless defined.")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Mixin
    private DialectOption dialect = new DialectOption();

    Script read(Map<String, String> defaults) {
        return read(files, variables(defaults));
    }

    /** The values of {@code ${NAME}}: those given, the defaults, and {@code ${DATA}}, the folder of the first file. */
    Map<String, String> variables(Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(folderOf(files));
        if (!files.isEmpty()) {
            all.putAll(ServiceSettings.enter(StandaloneScript.projectOf(files.get(0))));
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

    /** Those that the command sets. */
    Map<String, String> givenVariables() {
        Map<String, String> given = new LinkedHashMap<>(dialect.asVariables());
        given.putAll(variables);
        return given;
    }

    List<Path> files() {
        return files;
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
