package io.millrace.app.pipeline;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.ZoneUse;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells which code the functions of a script have, and which rules its time zones, in this process. Thread-safe. */
public final class FunctionJars implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FunctionJars.class);

    /** They stay open, as in their class loader, so a file that replaces one counts from the next process on. */
    private final List<JarFile> libraries;

    private final ClassDigests inLibraries;

    FunctionJars(List<Path> libraries) {
        this.libraries = open(libraries);
        this.inLibraries = new ClassDigests(this.libraries);
    }

    /** The plan of a script with the digests of its functions. */
    PlannedScript withCode(Script script, PlannedScript planned) {
        FunctionCode code = libraries.isEmpty()
                        && planned.jars().isEmpty()
                        && planned.functionSources().java().isEmpty()
                ? planned.code()
                : code(planned, FunctionCode.classesCalledBy(script, planned));
        return planned.withCode(FunctionCode.with(code, ZoneUse.of(planned)));
    }

    /** Why a version cannot run: its state would mix the results of old and new code. Null if its functions are unchanged. */
    public @Nullable MillraceException mismatch(String pipeline, PlannedScript version) {
        FunctionCode recorded = version.code();
        List<String> changed = recorded == null
                ? List.of()
                : FunctionCode.changed(
                        recorded,
                        FunctionCode.with(code(version, recorded.digests().keySet()), ZoneUse.of(version)));
        return changed.isEmpty()
                ? null
                : new MillraceException(
                        ErrorCode.DATA,
                        "A version of " + pipeline + " cannot run, because " + FunctionCode.describe(changed)
                                + " has changed since it was planned",
                        (changed.stream().anyMatch(ZoneUse::isZone)
                                        ? "Its new version has to be computed. If"
                                        : "Restart Millrace with the jar that is to run. If")
                                + " you have rolled back, 'millrace rollback " + pipeline + "' goes forward to it.",
                        null);
    }

    private @Nullable FunctionCode code(PlannedScript script, Set<String> classes) {
        List<JarFile> own = open(script.jars().stream()
                .map(PlannedScript::url)
                .filter(url -> url.getProtocol().equals("file"))
                .map(url -> Path.of(URI.create(url.toString())))
                .toList());
        List<JarFile> compiled = open(script.functionSources().jars());
        try {
            ClassDigests all = own.isEmpty() && compiled.isEmpty()
                    ? inLibraries
                    : new ClassDigests(
                            Stream.concat(libraries.stream(), own.stream()).toList(), compiled);
            Map<String, String> digests = new HashMap<>();
            classes.forEach(name -> all.of(name).ifPresent(digest -> digests.put(name, digest)));
            script.functionSources().java().forEach((name, archive) -> {
                if (classes.contains(name)) {
                    digests.merge(name, archive.digest(), String::concat);
                }
            });
            return FunctionCode.of(digests, script.functionSources());
        } finally {
            closeAll(own);
            closeAll(compiled);
        }
    }

    private static List<JarFile> open(List<Path> files) {
        List<JarFile> jars = new ArrayList<>();
        for (Path file : files) {
            try {
                jars.add(new JarFile(file.toFile(), false));
            } catch (IOException e) {
                LOG.debug("{} cannot be opened, so no class is loaded from it either.", file, e);
            }
        }
        return jars;
    }

    private static void closeAll(List<JarFile> jars) {
        for (JarFile jar : jars) {
            try {
                jar.close();
            } catch (IOException e) {
                LOG.debug("{} cannot be closed.", jar.getName(), e);
            }
        }
    }

    @Override
    public void close() {
        closeAll(libraries);
    }
}
