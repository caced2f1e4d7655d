package io.millrace.app.pipeline;

import io.millrace.planner.text.SqlDialect;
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

    /** The text of a SQL file without the lines of options that were removed. */
    String withoutRetiredOptions(String sql);

    static EarlierFiles load() {
        return ServiceLoader.load(EarlierFiles.class, EarlierFiles.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "A project of an earlier release needs the library millrace-upgrade"));
    }
}
