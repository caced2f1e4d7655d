package io.millrace.app.manual;

import static io.millrace.app.manual.ScenarioRun.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.Main;
import io.millrace.testkit.Await;
import io.millrace.testkit.ManualExample;
import io.millrace.testkit.ShortLivedJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.AppInfoParser;

/** Examples in which a process of its own connects to the server. */
final class ClientScenarios {
    private ClientScenarios() {}

    static void changeStream(ScenarioRun run) throws Exception {
        ManualExample curl =
                run.next().replace(Session.API, run.session().place().url());
        follow(run, "exec " + curl.text(), "(?s)event: snapshot.*\"revenue\":49.90.*event: ready");
    }

    static void subscribe(ScenarioRun run) throws Exception {
        String row = "snapshot\\s+NO\\s+2\\s+49.90";
        String millrace = "exec " + java(Main.class.getName()) + " ";
        follow(run, run.next().replace("millrace ", millrace).text(), row);
        ManualExample psql =
                run.next().replace(Session.SQL, run.session().place().sql());
        follow(run, "exec stdbuf -oL " + psql.text(), row); // line by line, as on a terminal
        follow(run, run.next().replace("millrace ", millrace).text(), "snapshot\\s+NO\\s+49.90");
    }

    /** Kafka's script is not on Maven Central, but all that it does is start this class. */
    static void shareGroup(ScenarioRun run) throws Exception {
        String broker = run.session().place().broker();
        Path tools = DownloadedJars.find("kafka-tools-" + AppInfoParser.getVersion() + ".jar");
        run.shell(run.next()
                .replace("localhost:9092", broker)
                .replace("kafka-configs.sh", java("org.apache.kafka.tools.ConfigCommand", tools)));

        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
            eventually(() -> assertThat(admin.describeConfigs(List.of(group))
                            .all()
                            .get()
                            .get(group)
                            .entries())
                    .extracting(entry -> entry.name() + "=" + entry.value())
                    .contains("share.isolation.level=read_committed", "share.auto.offset.reset=earliest"));
        }
    }

    /** Runs an endless command until its output has a pattern, and ends it with Ctrl-C. */
    private static void follow(ScenarioRun run, String command, String pattern) throws Exception {
        Path output = Files.createTempFile("output", ".txt");
        Process process =
                Session.bashProcess(command).redirectOutput(output.toFile()).start();
        try {
            eventually(() -> assertThat(Files.readString(output)).containsPattern(pattern));
            assertThat(process.isAlive()).as("it waits for changes").isTrue();
            run.session().bash("kill -INT " + process.pid()).requireSuccess();
            Await.until("Ctrl-C ends " + command, Session.LIMIT, () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
    }

    /** A shell command that starts a class with the libraries of this JVM. */
    private static String java(String mainClass, Path... moreJars) throws IOException {
        String classPath = Stream.concat(
                        Stream.of(System.getProperty("java.class.path")),
                        Stream.of(moreJars).map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
        Path options = Files.writeString(
                Files.createTempFile("java", ".options"),
                "%s -Xmx512m \"-Duser.home=%s\" -cp \"%s\""
                        .formatted(ShortLivedJvm.TEXT, System.getProperty("user.home"), classPath));
        return "'%s/bin/java' '@%s' %s".formatted(System.getProperty("java.home"), options, mainClass);
    }
}
