package io.millrace.app.deploy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How the state of a job began.
 *
 * @param run identifies the state across savepoints
 * @param catchUp null unless it fills served tables from the beginning
 */
@JsonIgnoreProperties("positions")
record Progress(String run, @Nullable CatchUp catchUp) {
    /** @param pipelines those that fill their tables again; null for all */
    @JsonIgnoreProperties({"ends", "boundedTables"})
    record CatchUp(
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Set<String> pipelines) {
        boolean includes(String pipeline) {
            return pipelines == null || pipelines.contains(pipeline);
        }
    }

    static Progress newRun() {
        return new Progress(UUID.randomUUID().toString(), null);
    }

    /** For a job that computes all its tables from the beginning. */
    Progress replacingAll() {
        return new Progress(run, new CatchUp(null));
    }

    /** For a job that begins by emptying and filling the tables of some pipelines, if any. */
    Progress replacing(Set<String> pipelines) {
        return pipelines.isEmpty() ? this : new Progress(run, new CatchUp(pipelines));
    }
}
