package io.millrace.upgrade;

import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.planner.text.SqlDialect;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Before format 5, a project that named no dialect had Flink's, and {@code init} wrote switches for what is now always done. */
public final class NameDialect implements Migration, EarlierFiles {
    /** With the comment that {@code init} wrote above each. */
    private static final Map<String, String> SETTINGS = Map.of(
            "client-types",
                    "# Clients get jsonb, uuid and the other types of PostgreSQL as what they are, and not as text.",
            "strict-dialect",
                    "# A query that this dialect lacks is an error, and does not run in DuckDB's dialect instead.");

    private static final Pattern OPTIONS = Pattern.compile("(?m)^  scan\\.(collations|infinity) = 'true',\\R");

    @Override
    public int format() {
        return 5;
    }

    /** Only the project's files change, and they have been edited by now. */
    @Override
    public void run(PipelineStates states, @Nullable Running running) {}

    @Override
    public Optional<SqlDialect> dialect(int format) {
        return format < format() ? Optional.of(SqlDialect.FLINK) : Optional.empty();
    }

    @Override
    public String withoutRetiredSettings(String yaml, Set<String> known) {
        String text = yaml;
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            if (!known.contains(setting.getKey())) {
                String comment = "(" + Pattern.quote(setting.getValue()) + "\\R)?";
                text = text.replaceAll("(?m)^" + comment + setting.getKey() + " *: *[^\\s#].*\\R?", "");
            }
        }
        return text;
    }

    @Override
    public String withoutRetiredOptions(String sql) {
        return sql.contains("connector = 'postgres-cdc'") ? OPTIONS.matcher(sql).replaceAll("") : sql;
    }
}
