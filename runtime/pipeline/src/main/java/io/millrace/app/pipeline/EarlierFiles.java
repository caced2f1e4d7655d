package io.millrace.app.pipeline;

import io.millrace.planner.text.SqlDialect;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * What the settings and the SQL of a project need to keep their meaning, if its data has an earlier {@linkplain ProjectFormat format}. They are
 * edited before the first {@link Migration} runs, because some of those read them.
 */
public interface EarlierFiles {
    /** What one project needs. */
    interface Edits {
        /** The project's dialect if it names none. */
        SqlDialect dialect();

        /** Its {@code json-strings} if it names none. */
        List<String> jsonStrings();

        /** Changes nothing, so a standby can call it. */
        void requirePossible();

        /** No other process may run the project. */
        void apply(Consumer<String> notices);

        /** For a folder whose SQL files need not belong together. */
        void applyToSettings(Consumer<String> notices);
    }

    /** Empty if its files stay as they are. */
    Optional<Edits> of(ProjectUpgrade project);

    /** The text of {@code millrace.yaml} without the lines of settings that were removed. */
    String withoutRetiredSettings(String yaml);

    static EarlierFiles load() {
        return ServiceLoader.load(EarlierFiles.class, EarlierFiles.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "A project of an earlier release needs the library millrace-upgrade"));
    }
}
