package io.millrace.app.job;

import io.millrace.engine.job.CarriedState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.slf4j.LoggerFactory;

/** A folder beside the cluster's savepoints, reached through Flink's file systems and with their credentials. */
record SharedFolder(String location) implements CarriedState.Folder {
    @Override
    public OutputStream create(String name) throws IOException {
        Path path = new Path(location, name);
        return path.getFileSystem().create(path, FileSystem.WriteMode.OVERWRITE);
    }

    @Override
    public InputStream open(String name) throws IOException {
        Path path = new Path(location, name);
        return path.getFileSystem().open(path);
    }

    @Override
    public boolean has(String name) throws IOException {
        Path path = new Path(location, name);
        return path.getFileSystem().exists(path);
    }

    void delete() {
        Path path = new Path(location);
        try {
            var unused = path.getFileSystem().delete(path, true);
        } catch (IOException e) {
            LoggerFactory.getLogger(SharedFolder.class).warn("{} is no longer needed, but cannot be deleted.", path, e);
        }
    }

    @Override
    public String toString() {
        return location;
    }
}
