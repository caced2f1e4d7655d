package io.millrace.connect.worker;

import io.millrace.serve.http.HttpAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * Where the paths are reached, and what the worker works with.
 *
 * @param bootstrapServers the brokers, which also keep the connectors
 * @param jars of plugins, all of which see each other
 * @param folders each with the jars of one plugin, which see nothing else
 */
public record WorkerOptions(HttpAddress address, String bootstrapServers, List<Path> jars, List<Path> folders) {
    /** The port that clients try first. */
    public static final int PORT = 8083;

    public WorkerOptions {
        jars = List.copyOf(jars);
        folders = List.copyOf(folders);
    }
}
