package io.millrace.app.pipeline;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;

/**
 * The note in a pipeline's manifest that the project no longer defines it; see {@link RemovedStates}.
 *
 * @param sinceMillis when the server found that out
 * @param isStateDeleted whether only plans and records are left
 * @param added the pipelines that the same edit has added
 */
public record Removal(
        long sinceMillis,
        boolean isStateDeleted,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> added) {
    public Removal {
        added = List.copyOf(Objects.requireNonNullElse(added, List.of()));
    }

    public Removal(long sinceMillis, boolean isStateDeleted) {
        this(sinceMillis, isStateDeleted, List.of());
    }
}
