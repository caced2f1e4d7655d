package io.millrace.app.pipeline;

import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;

/**
 * What the settings and the SQL of a project need to keep their meaning, if its data has an earlier {@linkplain ProjectFormat format}. They are
 * edited before the first {@link Migration} runs, because some of those read them.
 */
public interface EarlierFiles {
    /** The dialect of such a project if it names none; empty if that is today's default. */
    Optional<SqlDialect> dialect(int format);

    /**
     * The text of {@code millrace.yaml} without the lines of settings that were removed.
     *
     * @param known the keys of this release
     */
    String withoutRetiredSettings(String yaml, Set<String> known);

    /**
     * The tables whose stored plans read or write {@code json} and {@code jsonb} values as strings, if that was a default.
     *
     * @param states the folder with a folder for each pipeline
     */
    List<String> jsonStrings(int format, Path states);

    /** Whether a SQL file may have such tables, which is all that can be told while the plans are on another machine. */
    boolean mayHaveJsonStrings(int format, String yaml, String sql);

    /** The text of a SQL file without the lines of options that were removed. */
    String withoutRetiredOptions(String sql);

    static EarlierFiles load() {
        return ServiceLoader.load(EarlierFiles.class, EarlierFiles.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "A project of an earlier release needs the library millrace-upgrade"));
    }
}
