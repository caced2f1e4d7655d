package io.millrace.app.deploy;

import io.millrace.app.job.JobMain;
import io.millrace.base.FileTrees;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.CarriedState;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.SessionCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder beside a job's savepoints through which its state moves, as this machine sees it. The same location can mean different storage
 * here and on the cluster, so it is used only after one side has found a file of the other.
 */
record TransferFolder(String location) implements CarriedState.Folder {
    private static final Logger LOG = LoggerFactory.getLogger(TransferFolder.class);

    /** For the state that a recorded job is to start from; null if this machine and its cluster do not share the folder for savepoints. */
    static @Nullable TransferFolder forImport(Deployment job, Path jar) {
        if (!job.isOnSessionCluster()) {
            return null;
        }
        TransferFolder created = null;
        try {
            FlinkCluster cluster = new FlinkCluster(job.address());
            String location = importLocation(job, cluster);
            Path here = FileLocation.of(location);
            if (FileLocation.isHere(here) && !Files.isDirectory(here.resolveSibling(""))) {
                return null;
            }
            created = new TransferFolder(location);
            created.create(JobMain.PROBE_FILE).close();
            cluster.plan(jar, created.location);
            return created;
        } catch (IOException | RuntimeException e) {
            LOG.debug("The folder for the savepoints of {} is not shared.", job.name(), e);
            if (created != null) {
                var unused = created.delete();
            }
            return null;
        }
    }

    /** For all attempts to return the state of a stopped job; null if this machine cannot read its savepoint. */
    static @Nullable TransferFolder forReturn(Deployment job) {
        String savepoint = job.savepoint() == null ? "" : job.savepoint().replaceFirst("/+$", "");
        try {
            if (savepoint.contains("/")) {
                new TransferFolder(savepoint).open("_metadata").close();
                return new TransferFolder(savepoint.substring(0, savepoint.lastIndexOf('/')) + "/millrace-return-"
                        + job.progress().run());
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("The savepoint of {} cannot be read here.", job.name(), e);
        }
        return null;
    }

    /** For a job that has ended. One that has delivered a checkpoint has done this itself. */
    static void deleteImport(Deployment job, SessionCluster cluster) {
        try {
            // The record of an interrupted upload does not name the folder yet.
            String location = !job.isOnSessionCluster()
                    ? null
                    : job.awaitsFirstJob()
                            ? importLocation(job, cluster)
                            : job.start().imports();
            if (location != null) {
                var unused = new TransferFolder(location).delete();
            }
        } catch (MillraceException e) {
            LOG.debug("The cluster of {} does not say where its savepoints are.", job.name(), e);
        }
    }

    private static String importLocation(Deployment job, SessionCluster cluster) {
        return ClusterPipeline.savepointFolder(job, cluster) + "/millrace-import-"
                + job.progress().run();
    }

    TransferFolder child(String name) {
        return new TransferFolder(location + "/" + name);
    }

    @Override
    public OutputStream create(String name) throws IOException {
        Path folder = FileLocation.of(location);
        if (FileLocation.isHere(folder)) {
            Files.createDirectories(folder);
        }
        return Files.newOutputStream(folder.resolve(name));
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(FileLocation.of(location).resolve(name));
    }

    @Override
    public boolean has(String name) {
        return Files.exists(FileLocation.of(location).resolve(name));
    }

    /** Returns false if files are left, as when they belong to the cluster's user. */
    boolean delete() {
        try {
            FileTrees.delete(FileLocation.of(location));
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} cannot be deleted.", location, e);
            return false;
        }
    }

    @Override
    public String toString() {
        return location;
    }
}
