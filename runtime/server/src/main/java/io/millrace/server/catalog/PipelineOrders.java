package io.millrace.server.catalog;

import io.millrace.plan.OnChange;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What commands have decided about a pipeline. */
public record PipelineOrders(Set<Flag> flags, @Nullable Choice choice) {
    public static final PipelineOrders NONE = new PipelineOrders(Set.of(), null);

    public enum Flag {
        STOPPED,
        /** A decision about a table that it reads allows it to restart from scratch. */
        MAY_RESTART,
        /** Its restart from scratch has been decided, so neither its next start nor the readers of its tables ask again. */
        RESTARTS,
        /** Its state was dropped, and it takes no other in its place. */
        STARTS_EMPTY,
        /** It resumes from state that is older than what its sinks have. */
        KEEPS_OLD_STATE
    }

    /** How the version with this id may replace the current one. */
    public record Choice(String version, OnChange onChange) {}

    public PipelineOrders {
        flags = Set.copyOf(flags);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public PipelineOrders with(Flag flag, boolean isSet) {
        Set<Flag> changed = new HashSet<>(flags);
        if (isSet) {
            changed.add(flag);
        } else {
            changed.remove(flag);
        }
        return new PipelineOrders(changed, choice);
    }

    public PipelineOrders withChoice(@Nullable Choice other) {
        return new PipelineOrders(flags, other);
    }
}
