package io.millrace.planner.functions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.CodeArchive;
import io.millrace.planner.text.SourceFiles;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles the source files of a Java function, in memory. */
final class JavaSources {
    /** A cluster may run an older Java than this process. */
    private static final int RELEASE = 17;

    /** Each pipeline that calls a function is planned by itself. */
    private static final Map<SourceFiles, Map<List<String>, CodeArchive>> COMPILED = new WeakHashMap<>();

    private JavaSources() {}

    /**
     * Returns the files together with their classes.
     *
     * @param libraries jars besides Millrace's own
     * @throws SqlError at the compiler's first error
     */
    static synchronized CodeArchive compile(SqlStatement statement, SourceFiles sources, List<String> libraries) {
        return COMPILED.computeIfAbsent(sources, key -> new HashMap<>())
                .computeIfAbsent(libraries, key -> run(statement, sources, libraries));
    }

    private static CodeArchive run(SqlStatement statement, SourceFiles sources, List<String> libraries) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw SourceFunctions.error(
                    statement,
                    "The Java in " + System.getProperty("java.home") + " has no compiler",
                    "Install a JDK and set MILLRACE_JAVA_HOME, or put the compiled jar into lib/.");
        }
        List<Source> units = sources.files().keySet().stream()
                .filter(path -> path.endsWith(".java"))
                .sorted()
                .map(path -> new Source(sources.text(path)))
                .toList();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        Map<String, byte[]> files = new HashMap<>(sources.files());
        try (Classes classes = new Classes(compiler.getStandardFileManager(diagnostics, Locale.ROOT, UTF_8))) {
            StringWriter output = new StringWriter();
            if (!compiler.getTask(output, classes, diagnostics, options(libraries), null, units)
                    .call()) {
                throw diagnostics.getDiagnostics().stream()
                        .filter(found -> found.getKind() == Diagnostic.Kind.ERROR)
                        .map(found -> placed(found, statement))
                        .findFirst()
                        .orElseGet(() -> SourceFunctions.error(statement, "The compiler failed: " + output, null));
            }
            classes.written.forEach((path, bytes) -> files.put(path, bytes.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return CodeArchive.of(sources.digest(), files);
    }

    private static List<String> options(List<String> libraries) {
        String classPath = Stream.concat(Stream.of(System.getProperty("java.class.path")), libraries.stream())
                .collect(Collectors.joining(File.pathSeparator));
        List<String> options = new ArrayList<>(
                List.of("-g", "-parameters", "-proc:none", "-implicit:none", "-nowarn", "-classpath", classPath));
        String release = String.valueOf(RELEASE);
        // Debian's runtime has the compiler, but not the description of earlier releases.
        boolean knowsReleases = Files.exists(Path.of(System.getProperty("java.home"), "lib", "ct.sym"));
        options.addAll(knowsReleases ? List.of("--release", release) : List.of("-source", release, "-target", release));
        return options;
    }

    private static SqlError placed(Diagnostic<? extends JavaFileObject> error, SqlStatement statement) {
        String message =
                error.getMessage(Locale.ROOT).replaceAll("\\s*\\n\\s*", "; ").replaceAll(" +", " ");
        if (error.getSource() instanceof Source source && error.getPosition() != Diagnostic.NOPOS) {
            return SqlError.at(
                    source.file,
                    SourceText.positionInFile(source.file, (int) error.getPosition(), (int) error.getEndPosition()),
                    message,
                    null);
        }
        return SourceFunctions.error(statement, message, null);
    }

    private static final class Source extends SimpleJavaFileObject {
        private final SqlFile file;

        Source(SqlFile file) {
            super(Path.of(file.name()).toUri(), Kind.SOURCE);
            this.file = file;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return file.text();
        }
    }

    private static final class Classes extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

        Classes(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            String path = className.replace('.', '/') + kind.extension;
            return new SimpleJavaFileObject(URI.create("memory:/" + path), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return written.computeIfAbsent(path, key -> new ByteArrayOutputStream());
                }
            };
        }
    }
}
