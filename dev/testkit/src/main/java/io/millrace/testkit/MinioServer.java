package io.millrace.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An empty MinIO, which speaks like S3, and forgets everything when it is closed. */
public final class MinioServer implements AutoCloseable {
    private static final String USER = "minioadmin";

    private final ServerProcess process;

    private MinioServer(ServerProcess process) {
        this.process = process;
    }

    public static MinioServer start() throws Exception {
        Path program = RequiredProgram.findFromCondaForge("minio-server", "minio");
        return new MinioServer(ServerProcess.start((port, folder) -> List.of(
                "env",
                "HOME=" + folder,
                "MINIO_UPDATE=off", // it asks nobody whether there is a newer one
                "MINIO_BROWSER=off",
                "MINIO_ROOT_USER=" + USER,
                "MINIO_ROOT_PASSWORD=" + USER,
                program.toString(),
                "server",
                "--quiet",
                "--address",
                "127.0.0.1:" + port,
                folder.resolve("data").toString())));
    }

    /** By which it is found, as Flink calls them. */
    public Map<String, String> settings() {
        return Map.of(
                "s3.endpoint", "http://127.0.0.1:" + process.port(), "s3.access-key", USER, "s3.secret-key", USER);
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
