package io.millrace.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts a real Elasticsearch, in the small distribution that Elastic publishes for tests: all of the server, few of its modules. */
public final class ElasticsearchServer {

    private static final String LOG_TO_CONSOLE = """
            appender.console.type = Console
            appender.console.name = console
            appender.console.layout.type = PatternLayout
            appender.console.layout.pattern = %d %p %c{1}: %m%n
            rootLogger.level = info
            rootLogger.appenderRef.console.ref = console
            """;

    private ElasticsearchServer() {}

    public static SearchEngine start() throws Exception {
        Path launcher = RequiredProgram.findFromMaven(
                "org.elasticsearch.distribution.integ-test-zip:elasticsearch:8.19.21:zip", "elasticsearch");
        return SearchEngine.start((port, folder) -> command(launcher.toRealPath(), port, folder));
    }

    private static List<String> command(Path launcher, int port, Path folder) throws Exception {
        Path config = folder.resolve("config");
        Path temporary = folder.resolve("tmp");
        ServerProcess.run(List.of("mkdir", "-p", config.toString(), temporary.toString()));
        Files.writeString(config.resolve("elasticsearch.yml"), "");
        Files.writeString(config.resolve("log4j2.properties"), LOG_TO_CONSOLE);
        Files.writeString(config.resolve("jvm.options"), "-XX:+UseSerialGC\n-Djava.io.tmpdir=" + temporary + "\n");
        return List.of(
                "env",
                "ES_JAVA_HOME=" + System.getProperty("java.home"),
                "ES_PATH_CONF=" + config,
                "ES_TMPDIR=" + temporary,
                "ES_JAVA_OPTS=-Xms256m -Xmx256m " + ShortLivedJvm.TEXT,
                "CLI_JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                launcher.toString(),
                "-Epath.data=" + folder.resolve("data"),
                "-Epath.logs=" + folder.resolve("logs"),
                "-Ehttp.port=" + port,
                "-Etransport.port=0",
                "-Enetwork.host=127.0.0.1",
                "-Ediscovery.type=single-node",
                "-Expack.security.enabled=false",
                "-Enode.store.allow_mmap=false",
                "-Ecluster.routing.allocation.disk.threshold_enabled=false");
    }
}
