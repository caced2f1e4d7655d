package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.connect.worker.ConnectApi;
import io.millrace.connect.worker.WorkerOptions;
import io.millrace.serve.http.HttpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Kafka Connect in this process, with its REST paths, for those who want it. */
public final class ConnectService implements AutoCloseable {
    private final @Nullable ConnectApi api;

    private ConnectService(@Nullable ConnectApi api) {
        this.api = api;
    }

    public static ConnectService none() {
        return new ConnectService(null);
    }

    /** With the plugins in {@code lib/}: those of its jars, and one in each folder of it. */
    public static ConnectService start(HttpAddress address, String bootstrapServers, Terminal terminal) {
        List<Path> jars = new ArrayList<>();
        List<Path> folders = new ArrayList<>();
        for (Path directory : UserLibraries.directories()) {
            jars.addAll(UserLibraries.jarsIn(directory));
            folders.addAll(foldersIn(directory));
        }
        ConnectApi api = ConnectApi.start(new WorkerOptions(address, bootstrapServers, jars, folders));
        if (api.isOnOtherPort()) {
            terminal.say("Port " + address.port() + " is taken; Kafka Connect is on port " + api.port() + " instead.");
        }
        return new ConnectService(api);
    }

    private static List<Path> foldersIn(Path directory) {
        try {
            return FileTrees.subdirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What tools are told; null if it is not there. */
    public @Nullable String url() {
        return api == null ? null : api.url();
    }

    @Override
    public void close() {
        if (api != null) {
            api.close();
        }
    }
}
