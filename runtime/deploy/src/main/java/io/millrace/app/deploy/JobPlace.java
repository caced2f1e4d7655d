package io.millrace.app.deploy;

import io.millrace.data.Limits;
import io.millrace.flink.cluster.FlinkCluster;
import java.net.URI;
import java.util.List;

/**
 * What the jar and the record of a job depend on in its cluster.
 *
 * @param libraries its class path
 * @param parallelism of jobs that ask for none
 */
record JobPlace(URI address, List<String> libraries, int parallelism) {
    static JobPlace of(URI address, FlinkCluster.Description there) {
        return new JobPlace(address, there.libraries(), there.parallelism());
    }

    /** Shards are split only for a parallelism that the user has asked for. */
    int workers(Wishes wishes) {
        return wishes.parallelism() == null ? Math.min(parallelism, Limits.SHARDS) : wishes.parallelism();
    }
}
