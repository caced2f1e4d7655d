package io.millrace.planner.result;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies what the results of a script depend on besides its plan: the code of the user-defined functions that it calls, and the rules of time zones.
 *
 * @param digests by the class of a function, of its code and all that it uses in the user's jars; for Python, by its name
 * @param isAssumed whether the state is from a release that recorded no digests, so that they are those of its first start since
 * @param sources null if all code is in jars
 * @param zones null if the plan uses none, or an earlier release has stored it
 */
public record FunctionCode(
        Map<String, String> digests,
        boolean isAssumed,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FunctionSources sources,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ZoneUse zones) {
    public FunctionCode {
        digests = Collections.unmodifiableMap(new TreeMap<>(digests));
    }

    public FunctionCode(Map<String, String> digests, boolean isAssumed, @Nullable FunctionSources sources) {
        this(digests, isAssumed, sources, null);
    }

    /** Null if there is neither code nor a zone. */
    public static @Nullable FunctionCode with(@Nullable FunctionCode code, @Nullable ZoneUse zones) {
        if (code == null) {
            return zones == null ? null : new FunctionCode(Map.of(), false, null, zones);
        }
        return new FunctionCode(code.digests, code.isAssumed, code.sources, zones);
    }

    /**
     * Null if there is no code.
     *
     * @param classes the digests of the Java functions
     */
    public static @Nullable FunctionCode of(Map<String, String> classes, FunctionSources sources) {
        Map<String, String> digests = new TreeMap<>(classes);
        sources.python().forEach((name, function) -> digests.put(name, function.fingerprint()));
        boolean hasSources = !sources.equals(FunctionSources.NONE);
        return digests.isEmpty() && !hasSources ? null : new FunctionCode(digests, false, hasSources ? sources : null);
    }

    /** The classes that both have, with different code, and the {@linkplain ZoneUse#isZone zones} with different rules. */
    public static List<String> changed(@Nullable FunctionCode one, @Nullable FunctionCode other) {
        if (one == null || other == null) {
            return List.of();
        }
        return Stream.concat(
                        changed(one.digests, other.digests).stream(), ZoneUse.changed(one.zones, other.zones).stream())
                .toList();
    }

    static List<String> changed(Map<String, String> one, Map<String, String> other) {
        return one.entrySet().stream()
                .filter(each -> !each.getValue().equals(other.getOrDefault(each.getKey(), each.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What {@link #changed} has found, as the subject of a sentence in the singular, in lower case. */
    public static String describe(List<String> changed) {
        return changed.stream()
                .filter(ZoneUse::isZone)
                .max(Comparator.naturalOrder()) // the project's zone before its definition
                .orElseGet(() -> "the code of " + String.join(", ", changed));
    }

    /** The classes of the functions that a script calls, including calls that the planner has replaced by their constant results. */
    public static Set<String> classesCalledBy(Script script, PlannedScript planned) {
        Set<String> classes = new TreeSet<>(planned.functions().values());
        classes.addAll(planned.compiled().classes());
        for (SqlStatement definition : script.statements()) {
            if (definition.kind() == StatementKind.CREATE_FUNCTION
                    && !definition.isPythonFunction()
                    && isNamedElsewhere(definition, script)) {
                classes.addAll(definition.literalsAfter("AS"));
            }
        }
        return classes;
    }

    private static boolean isNamedElsewhere(SqlStatement definition, Script script) {
        return script.statements().stream()
                .anyMatch(other -> !other.equals(definition)
                        && definition.definedName().flatMap(other::identifier).isPresent());
    }
}
