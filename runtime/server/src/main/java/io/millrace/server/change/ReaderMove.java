package io.millrace.server.change;

import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.Transition;
import io.millrace.planner.result.PlannedScript;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Takes the stopped reader of a renamed table to the copy of its rows. */
public final class ReaderMove implements SourceMove {
    private final String table;
    private final CopiedTopic copy;

    /** Reads the copy, to find the positions in the state of a pipeline's version. */
    public static ReaderMove of(VersionChange.Context context, String pipeline, PlannedScript old, RenamedTable table) {
        return new ReaderMove(
                table.from().name(),
                Renames.copyFor(context, pipeline, old, table),
                context.project().states().skips(pipeline));
    }

    private ReaderMove(String table, CopiedTopic copy, List<Transition.Skip> skips) {
        this.table = table;
        this.copy = copy;
        // The verdict was given while the reader ran, and possibly before the copy was complete.
        if (!copy.canContinue() && !copy.isUnread()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The position of this pipeline in the renamed table " + table + " cannot be found",
                    "The change is judged again; see 'millrace status'.",
                    null);
        }
        Map<String, Set<Long>> skipped = new HashMap<>();
        skips.forEach(skip -> skipped.computeIfAbsent(skip.split(), split -> new HashSet<>())
                .addAll(List.of(skip.from(), skip.to())));
        copy.locate(skipped);
    }

    @Override
    public String table() {
        return table;
    }

    @Override
    public boolean hasSplit(String split) {
        return copy.hasSplit(split);
    }

    @Override
    public String split(String split) {
        return copy.split(split);
    }

    @Override
    public long position(String split, long position) {
        return copy.position(split, position);
    }

    @Override
    public String notes(String notes) {
        return copy.notes(notes);
    }
}
