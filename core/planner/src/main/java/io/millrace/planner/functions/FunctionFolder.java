package io.millrace.planner.functions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SourceFiles;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.python.PythonFunction;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder {@code functions} of a project. A file is read once, when it is first needed, and no code runs. Thread-safe.
 *
 * <p>A function runs on a copy of its files, so it cannot depend on one whose change would go unnoticed. Python can compute the name of any file or
 * module, so its copy is the whole folder. A function in Java has the classes that it names, directly or not, and the files and folders whose names these
 * have in quotes.
 */
public final class FunctionFolder {
    public static final FunctionFolder NONE = new FunctionFolder(Path.of(""), List.of(), Map.of());

    /** For all files of one function; each stored plan has a copy. */
    private static final int MAX_BYTES = 10 << 20;

    /** Lists the files that are empty in the copy, because they do not fit. The worker refuses to open them. */
    private static final String LEFT_OUT = ".millrace-left-out";

    private static final int MAX_FILES = 2_000;
    private static final int MAX_DEPTH = 10;
    private static final String PYTHON = ".py";
    private static final String JAVA = ".java";
    private static final Set<String> SKIPPED = Set.of("node_modules", "target", "__pycache__");

    private static final Pattern IMPORT =
            Pattern.compile("(?m)(?:^|[:;])[ \\t]*+(?:from|import)[ \\t.].*+(?:(?<=\\\\)\\R.*+)*+");
    private static final Pattern WORD = Pattern.compile("(?U)\\w+");

    /** A long string, a comment, the decorator, or the name of a top-level function. */
    private static final Pattern PYTHON_PART = Pattern.compile(
            "(?msU)(\"{3}|'{3}).*?\\1|#[^\\n]*|^@(?<decorator>(?:millrace\\.)?function)\\b|^(?:async +)?def +(?<name>\\w+)");

    private final Path project;
    private final List<String> paths;
    private final Map<String, byte[]> contents;
    private final Map<List<String>, SourceFiles> closures = new HashMap<>();
    private @Nullable Map<String, Script> declarations;

    private FunctionFolder(Path project, List<String> paths, Map<String, byte[]> contents) {
        this.project = project;
        this.paths = paths;
        this.contents = new HashMap<>(contents);
    }

    public static FunctionFolder of(Path project) {
        return new FunctionFolder(project, List.copyOf(list(project).keySet()), Map.of());
    }

    /** The files as a stored version has them. */
    public static FunctionFolder of(PlannedScript version) {
        Map<String, byte[]> files = new TreeMap<>();
        version.functionSources().java().values().forEach(archive -> files.putAll(archive.files()));
        files.keySet().removeIf(path -> path.endsWith(".class"));
        Path project = Path.of("");
        for (PythonFunction function : version.functionSources().python().values()) {
            files.putAll(function.module().archive().files());
            project = Path.of(function.module().project());
        }
        return new FunctionFolder(project, List.copyOf(files.keySet()), files);
    }

    /** The size and the time of each file, by its path within {@code functions}. */
    public static SortedMap<String, String> list(Path project) {
        SortedMap<String, String> files = new TreeMap<>();
        list(project.resolve(SourceFiles.FOLDER), "", 0, files);
        return files;
    }

    private static void list(Path folder, String prefix, int depth, SortedMap<String, String> files) {
        File[] entries = folder.toFile().listFiles();
        if (entries == null || depth > MAX_DEPTH || Files.exists(folder.resolve("pyvenv.cfg"))) {
            return;
        }
        Arrays.sort(entries);
        for (File entry : entries) {
            String name = entry.getName();
            if (files.size() > MAX_FILES
                    || name.startsWith(".")
                    || name.endsWith("~")
                    || name.endsWith(".sql")
                    || SKIPPED.contains(name)) {
                continue;
            }
            if (entry.isFile()) {
                files.put(prefix + name, entry.length() + " " + entry.lastModified());
            } else {
                list(entry.toPath(), prefix + name + "/", depth + 1, files);
            }
        }
    }

    /** By the path of each Python file in the project: a {@code CREATE FUNCTION} for each function that has the decorator. */
    public synchronized Map<String, Script> declarations() {
        if (declarations == null) {
            declarations = new TreeMap<>();
            for (String path : paths) {
                List<SqlStatement> statements = path.endsWith(PYTHON) ? declarationsIn(path) : List.of();
                if (!statements.isEmpty()) {
                    declarations.put(
                            SourceFiles.FOLDER + "/" + path,
                            new Script(List.of(statements.get(0).file()), Map.of(), statements));
                }
            }
        }
        return declarations;
    }

    private List<SqlStatement> declarationsIn(String path) {
        SqlFile file;
        try {
            file = SourceFiles.of(project, Map.of(path, read(path)), null).text(path);
        } catch (IOException e) {
            return List.of(); // its functions are reported as missing where they are called
        }
        String module = path.replaceFirst("(/__init__)?\\.py$", "").replace('/', '.');
        List<SqlStatement> statements = new ArrayList<>();
        boolean isDeclared = false;
        for (Matcher part = PYTHON_PART.matcher(file.text().contains("millrace") ? file.text() : ""); part.find(); ) {
            String name = part.group("name");
            if (name != null && isDeclared) {
                String text = "CREATE FUNCTION " + SqlDialect.FLINK.quoted(name) + " AS "
                        + Token.literal(module + "." + name) + " LANGUAGE PYTHON";
                SourceText source = new SourceText(
                        file,
                        text,
                        List.of(new SourceText.Replacement(part.start("name"), part.end(), 0, text.length())),
                        null);
                statements.add(attachTo(new SqlStatement(SqlDialect.FLINK, source, SqlLexer.tokens(text), List.of())));
            }
            isDeclared = name == null && (isDeclared || part.group("decorator") != null);
        }
        return statements;
    }

    /** Gives each {@code CREATE FUNCTION} its {@linkplain SqlStatement#sourceFiles files}. */
    public Script attachTo(Script script) {
        return new Script(
                script.files(),
                script.variables(),
                script.statements().stream().map(this::attachTo).toList());
    }

    synchronized SqlStatement attachTo(SqlStatement statement) {
        if (statement.kind() != StatementKind.CREATE_FUNCTION
                || statement.isSqlFunction()
                || statement.literalsAfter("AS").isEmpty()) {
            return statement;
        }
        String target = statement.literalsAfter("AS").get(0);
        if (statement.isPythonFunction()) {
            return statement.using(
                    wholeFolder(statement.afterName().is("(") ? target : "import " + target.replaceFirst("\\..*", "")));
        }
        SourceFiles sources = closure(JAVA, target.replaceAll(".*\\.|\\$.*", ""));
        return sources.files().isEmpty() && sources.problem() == null ? statement : statement.using(sources);
    }

    /** If the folder is too large, the files that the code names come first, and then the smallest. The others are listed in {@link #LEFT_OUT}. */
    private SourceFiles wholeFolder(String code) {
        List<String> all = paths.stream().filter(path -> !path.endsWith(JAVA)).toList();
        boolean fits =
                paths.size() <= MAX_FILES && all.stream().mapToLong(this::size).sum() <= MAX_BYTES;
        SourceFiles named = fits ? SourceFiles.of(project, Map.of(), null) : closure(PYTHON, code);
        if (named.problem() != null || paths.size() > MAX_FILES) {
            return named;
        }
        return closures.computeIfAbsent(List.of("all", named.digest()), key -> filled(named.files(), all));
    }

    private SourceFiles filled(Map<String, byte[]> first, List<String> all) {
        Map<String, byte[]> files = new TreeMap<>(first);
        long room = MAX_BYTES - first.keySet().stream().mapToLong(this::size).sum();
        SortedSet<String> leftOut = new TreeSet<>();
        for (String path : all.stream()
                .filter(each -> !first.containsKey(each))
                .sorted(Comparator.comparingLong(this::size))
                .toList()) {
            room -= size(path);
            try {
                files.put(path, room < 0 ? new byte[0] : read(path));
            } catch (IOException e) {
                return SourceFiles.of(project, Map.of(), "functions/" + path + " cannot be read: " + e);
            }
            if (room < 0) {
                leftOut.add(path);
            }
        }
        if (!leftOut.isEmpty()) {
            files.put(LEFT_OUT, String.join("\n", leftOut).getBytes(UTF_8));
        }
        return SourceFiles.of(project, files, null);
    }

    private long size(String path) {
        byte[] content = contents.get(path);
        return content != null
                ? content.length
                : project.resolve(SourceFiles.FOLDER).resolve(path).toFile().length();
    }

    /** @param language the ending of its source files */
    private SourceFiles closure(String language, String code) {
        return closures.computeIfAbsent(List.of(language, code), key -> {
            Map<String, byte[]> files = new TreeMap<>();
            long bytes = 0;
            for (Deque<String> open = new ArrayDeque<>(namedBy(code, language)); !open.isEmpty(); ) {
                String path = open.remove();
                try {
                    byte[] content = read(path);
                    if (files.put(path, content) == null) {
                        bytes += content.length;
                        open.addAll(
                                path.endsWith(language) ? namedBy(new String(content, UTF_8), language) : List.of());
                    }
                } catch (IOException e) {
                    return SourceFiles.of(project, Map.of(), "functions/" + path + " cannot be read: " + e);
                }
                if (bytes > MAX_BYTES) {
                    return SourceFiles.of(
                            project,
                            Map.of(),
                            "With functions/" + path + ", its files exceed " + (MAX_BYTES >> 20) + " MB");
                } else if (paths.size() > MAX_FILES) {
                    return SourceFiles.of(
                            project, Map.of(), "The folder functions has more than " + MAX_FILES + " files");
                }
            }
            return SourceFiles.of(project, files, null);
        });
    }

    private List<String> namedBy(String code, String language) {
        boolean isJava = language.equals(JAVA);
        Set<String> words = (isJava
                        ? Stream.of(code)
                        : IMPORT.matcher(code.replace("\uFEFF", "")).results().map(MatchResult::group))
                .flatMap(text -> WORD.matcher(text).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        return paths.stream()
                .filter(path -> {
                    List<String> parts = List.of(path.split("/", -1));
                    String name = parts.get(isJava ? parts.size() - 1 : 0); // a package of Python counts as a whole
                    return path.endsWith(language)
                            ? words.contains(name.replace(language, ""))
                            : parts.stream().anyMatch(part -> isQuoted(part, code));
                })
                .toList();
    }

    private static boolean isQuoted(String name, String code) {
        return code.contains(name)
                && Pattern.compile("[\"'/]" + Pattern.quote(name) + "[\"'/]")
                        .matcher(code)
                        .find();
    }

    private byte[] read(String path) throws IOException {
        byte[] content = contents.get(path);
        if (content == null) {
            try (InputStream in =
                    Files.newInputStream(project.resolve(SourceFiles.FOLDER).resolve(path))) {
                content = in.readNBytes(MAX_BYTES + 1);
            }
            if (path.endsWith(PYTHON) || path.endsWith(JAVA)) {
                // A checkout with other line ends is not an edit.
                content = new String(content, ISO_8859_1).replace("\r\n", "\n").getBytes(ISO_8859_1);
            }
            contents.put(path, content);
        }
        return content;
    }
}
