package io.millrace.app.deploy;

import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.job.StatusLog;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.SessionCluster;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** What the steps of a deployment need outside the project's folder. */
interface JobSite {
    JobSite REAL = new JobSite() {
        @Override
        public SessionCluster cluster(URI address) {
            return new FlinkCluster(address);
        }

        @Override
        public StatusLog openLog(String broker, String run) {
            return new KafkaJobLog(broker, run);
        }

        @Override
        public boolean hasServer(Path project) {
            return LocalServer.acknowledges(project);
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void pause(long millis) throws InterruptedException {
            TimeUnit.MILLISECONDS.sleep(millis);
        }
    };

    SessionCluster cluster(URI address);

    StatusLog openLog(String broker, String run);

    /** See {@link LocalServer#acknowledges}. */
    boolean hasServer(Path project);

    long nanoTime();

    void pause(long millis) throws InterruptedException;
}
