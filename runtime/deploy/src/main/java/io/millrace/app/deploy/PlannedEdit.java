package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.engine.job.CarriedInput;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The two jobs through which an edit is applied on a cluster. The methods that return changes need the job before them to have ended. */
interface PlannedEdit {
    /** The present pipelines, and the new versions that have to catch up. There may be none of those. */
    JobSpec catchingUp();

    /** The job in which the new versions have taken over. */
    JobSpec after();

    /** The pipelines whose tables are emptied at the switch. */
    Set<String> replacing();

    /** How a candidate takes the state of its old version; null if it begins without state. */
    CarriedInput.@Nullable Changes forkOf(String pipeline);

    /**
     * How a pipeline takes its state at the switch.
     *
     * @param predecessor see {@link CarriedInput.Changes}
     */
    CarriedInput.Changes switchOf(String pipeline, @Nullable Integer predecessor);
}
