package io.millrace.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts a real OpenSearch. */
public final class OpenSearchServer {

    /** All that a test needs of those that come along; each takes time to load. */
    private static final List<String> MODULES = List.of("transport-netty4", "lang-painless", "ingest-common");

    private static final String LOG_TO_CONSOLE = """
            appender.console.type = Console
            appender.console.name = console
            appender.console.layout.type = PatternLayout
            appender.console.layout.pattern = %d %p %c{1}: %m%n
            rootLogger.level = info
            rootLogger.appenderRef.console.ref = console
            """;

    private OpenSearchServer() {}

    public static SearchEngine start() throws Exception {
        Path launcher = RequiredProgram.findFromCondaForge("opensearch", "opensearch");
        Path home = launcher.toRealPath().getParent().resolveSibling("");
        return SearchEngine.start((port, folder) -> command(launcher, home, port, folder));
    }

    /** Without the launcher, which starts three more JVMs first. The server wants to write into its home, so it gets one of its own. */
    private static List<String> command(Path launcher, Path home, int port, Path folder) throws Exception {
        Path own = folder.resolve("home");
        List<String> folders =
                new ArrayList<>(List.of("mkdir", "-p", folder.resolve("tmp").toString()));
        for (String name : List.of("modules", "plugins", "extensions", "config", "data", "logs")) {
            folders.add(own.resolve(name).toString());
        }
        ServerProcess.run(folders);
        for (String module : MODULES) {
            Files.createSymbolicLink(
                    own.resolve("modules").resolve(module),
                    home.resolve("modules").resolve(module));
        }
        Files.createSymbolicLink(own.resolve("lib"), home.resolve("lib"));
        Files.writeString(own.resolve("config").resolve("log4j2.properties"), LOG_TO_CONSOLE);
        Files.writeString(own.resolve("config").resolve("opensearch.yml"), "");
        Path java = launcher.resolveSibling("java");
        return List.of(
                "env",
                "JDK_JAVA_OPTIONS=" + ShortLivedJvm.TEXT,
                Files.exists(java) ? java.toString() : "java",
                "-Xms256m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "--add-modules=jdk.incubator.vector",
                "--enable-native-access=ALL-UNNAMED",
                "-javaagent:" + home.resolve("agent").resolve("opensearch-agent.jar"),
                "-Djava.io.tmpdir=" + folder.resolve("tmp"),
                "-Dopensearch.path.home=" + own,
                "-Dopensearch.path.conf=" + own.resolve("config"),
                "-Dopensearch.distribution.type=tar",
                "-Dopensearch.bundled_jdk=false",
                "-cp",
                home.resolve("lib") + "/*",
                "org.opensearch.bootstrap.OpenSearch",
                "-Ehttp.port=" + port,
                "-Etransport.port=0",
                "-Enetwork.host=127.0.0.1",
                "-Ediscovery.type=single-node",
                "-Enode.store.allow_mmap=false",
                "-Ecluster.routing.allocation.disk.threshold_enabled=false");
    }
}
