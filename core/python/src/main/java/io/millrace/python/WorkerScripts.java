package io.millrace.python;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Resources;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The Python side of a worker, and the interpreter that runs it. */
public final class WorkerScripts {
    /** The virtual environment in the folder of a project. */
    public static final String ENVIRONMENT = ".venv";

    /** The environment variable that names the interpreter. */
    private static final String INTERPRETER = "MILLRACE_PYTHON";

    private static final String FOLDER = "io/millrace/python/";
    private static final String MAIN = "millrace_worker.py";
    private static final List<String> NAMES =
            List.of(MAIN, "millrace.py", "millrace_calls.py", "millrace_signatures.py", "millrace_values.py");

    private WorkerScripts() {}

    /** By their names in a jar. */
    public static Map<String, String> resources() {
        Map<String, String> scripts = new TreeMap<>();
        for (String name : NAMES) {
            scripts.put(FOLDER + name, Resources.text(WorkerScripts.class, name));
        }
        return scripts;
    }

    /**
     * Starts a process in a copy of a module's files.
     *
     * @param folder does not exist yet; the caller deletes it
     */
    static Process start(PythonModule module, Path folder) {
        Path code = folder.resolve("functions");
        resources().forEach((name, text) -> write(folder, name, text.getBytes(UTF_8)));
        module.archive().files().forEach((name, content) -> write(code, name, content));
        Path main = folder.resolve(FOLDER + MAIN);
        String interpreter = interpreter(module.project());
        ProcessBuilder process = new ProcessBuilder(
                        interpreter, "-u", "-X", "utf8", "-X", "faulthandler", main.toString())
                .directory(code.toFile());
        // The workers already run in parallel, and the idle threads of these libraries spin.
        for (String variable : List.of("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS")) {
            process.environment().putIfAbsent(variable, "1");
        }
        // Otherwise hash() and the order of a set would depend on which worker gets a row.
        process.environment().putIfAbsent("PYTHONHASHSEED", "0");
        try {
            return process.start();
        } catch (IOException e) {
            throw new PythonException(
                    "The Python interpreter '" + interpreter + "' cannot be started",
                    "Install Python 3.9 or newer. Then run 'python3 -m venv .venv && .venv/bin/pip install pyarrow' in the project's folder, or set "
                            + INTERPRETER + " to an interpreter that has pyarrow.",
                    e);
        }
    }

    private static void write(Path folder, String name, byte[] content) {
        Path file = folder.resolve(name).normalize();
        if (!file.startsWith(folder.normalize())) {
            throw new MillraceException(
                    ErrorCode.DATA, "The stored code of a function has a file outside its folder: " + name);
        }
        try {
            Files.createDirectories(file.resolveSibling(""));
            Files.write(file, content);
        } catch (IOException e) {
            throw new PythonException(file + " cannot be written: " + e, "Free space in the temporary folder.", e);
        }
    }

    private static String interpreter(String project) {
        String named = System.getenv(INTERPRETER);
        if (named != null && !named.isBlank()) {
            return named.contains(File.separator)
                    ? Path.of(named).toAbsolutePath().toString()
                    : named;
        }
        return Stream.of(project, "")
                .map(folder -> Path.of(folder, ENVIRONMENT).toAbsolutePath())
                .filter(Files::isDirectory)
                .map(environment -> environment
                        .resolve(File.separatorChar == '/' ? "bin/python" : "Scripts/python.exe")
                        .toString())
                .findFirst()
                .orElse("python3");
    }
}
