package io.millrace.app.pipeline;

import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A project whose data an earlier release may have written. Its dialect and its JSON strings are the same before and after the {@link #edits}.
 *
 * @param format that of the project's data
 * @param plans null if they are out of reach
 * @param named the dialect of the command line, the environment or the settings; null if they name none
 * @param namedStrings the same for {@code json-strings}
 */
public record ProjectUpgrade(
        Path folder,
        SettingsFile settings,
        int format,
        @Nullable Plans plans,
        @Nullable SqlDialect named,
        @Nullable List<String> namedStrings) {
    /** @param hasKey whether a text of such a file has a setting; it fails if the text is not valid */
    public record SettingsFile(Path path, Supplier<String> reader, BiPredicate<String, String> hasKey) {
        public String text() {
            return reader.get();
        }
    }

    /** Lets a reader look at a folder of pipelines, which may exist only for that. */
    public interface Plans {
        List<String> read(Function<Path, List<String>> reader);

        static @Nullable Plans in(@Nullable Path states) {
            return states == null ? null : reader -> reader.apply(states);
        }
    }

    public Optional<EarlierFiles.Edits> edits() {
        return format < ProjectFormat.CURRENT ? EarlierFiles.load().of(this) : Optional.empty();
    }

    public SqlDialect dialect() {
        return named != null ? named : edits().map(EarlierFiles.Edits::dialect).orElse(SqlDialect.DEFAULT);
    }

    public JsonStrings jsonStrings() {
        return new JsonStrings(
                namedStrings != null
                        ? namedStrings
                        : edits().map(EarlierFiles.Edits::jsonStrings).orElse(List.of()));
    }
}
