package io.millrace.planner.result;

import io.millrace.base.CodeArchive;
import io.millrace.python.PythonFunction;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The functions whose code a plan carries.
 *
 * @param python by name
 * @param java by class
 */
public record FunctionSources(Map<String, PythonFunction> python, Map<String, CodeArchive> java) {
    public static final FunctionSources NONE = new FunctionSources(Map.of(), Map.of());

    public FunctionSources {
        python = Collections.unmodifiableMap(new TreeMap<>(python));
        java = Collections.unmodifiableMap(new TreeMap<>(java));
    }

    /** Temporary jars with the Java classes. */
    public List<Path> jars() {
        return java.values().stream().map(CodeArchive::jar).distinct().toList();
    }

    /** Sees the Java classes, and the jars that a script names. */
    public ClassLoader classLoader(Collection<String> named, ClassLoader parent) {
        return PlannedScript.classLoader(
                Stream.concat(named.stream(), jars().stream().map(Path::toString))
                        .toList(),
                parent);
    }
}
