package io.millrace.app.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class SettingsTest {
    @Command(name = "root", subcommands = Up.class)
    static final class Root {}

    @Command(name = "up", mixinStandardHelpOptions = true)
    static final class Up {
        @Option(names = "--port", defaultValue = "8080")
        private int port;

        @Option(names = "--sync")
        private boolean sync;

        @Option(names = "--allow-host", split = ",")
        private List<String> allowHost = new ArrayList<>();

        @Option(names = {"-D", "--set"})
        private Map<String, String> set = new LinkedHashMap<>();

        @Option(names = "--broker")
        private @Nullable String broker;

        @Option(names = "--broker-port")
        private @Nullable Integer brokerPort;

        @Option(names = "--data")
        private @Nullable Path data;

        @Option(names = "--registry")
        private @Nullable String registry;
    }

    @TempDir
    private Path folder;

    private final List<String> warnings = new ArrayList<>();

    private Settings read(String file, Map<String, String> environment) throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), file);
        CommandLine up = new CommandLine(new Up());
        return Settings.read(up.getCommandSpec(), folder, environment, warnings::add);
    }

    private Up up(String file, Map<String, String> environment, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("up"));
        arguments.addAll(List.of(options));
        String[] all =
                read(file, environment).into(() -> new CommandLine(new Root()), arguments.toArray(String[]::new));
        return (Up) new CommandLine(new Root())
                .parseArgs(all)
                .subcommand()
                .commandSpec()
                .userObject();
    }

    @Test
    void optionsComeBeforeTheEnvironmentAndThatBeforeTheFile() throws IOException {
        String file = "port: 1\n";
        assertThat(up("", Map.of()).port).isEqualTo(8080);
        assertThat(up(file, Map.of()).port).isEqualTo(1);
        assertThat(up(file, Map.of("MILLRACE_PORT", "2")).port).isEqualTo(2);
        assertThat(up(file, Map.of("MILLRACE_PORT", "2"), "--port", "3").port).isEqualTo(3);
    }

    @Test
    void allKindsOfOptionsAreTheSameInTheFile() throws IOException {
        Up up = up("""
                # for the shop
                sync: true
                allow-host: [shop.example.com, shop]
                set:
                  REGION: eu
                  LIMIT: 07
                broker:
                  port: 9192
                data: log
                """, Map.of(), "-D", "REGION=us");
        assertThat(up.sync).isTrue();
        assertThat(up.allowHost).containsExactly("shop.example.com", "shop");
        assertThat(up.set).isEqualTo(Map.of("REGION", "us", "LIMIT", "07"));
        assertThat(up.brokerPort).isEqualTo(9192);
        assertThat(up.broker).isNull();
        assertThat(up.data).isEqualTo(folder.resolve("log"));
        assertThat(up("sync: true", Map.of(), "--sync=false").sync).isFalse();
        assertThat(up("registry: http://schemas:8081", Map.of()).registry).isEqualTo("http://schemas:8081");
    }

    @Test
    void allKindsOfOptionsAreTheSameInTheEnvironment() throws IOException {
        Up up = up(
                "set: {REGION: eu, LIMIT: 5}",
                Map.of(
                        "MILLRACE_SYNC", "true",
                        "MILLRACE_ALLOW_HOST", "shop.example.com,shop",
                        "MILLRACE_SET_REGION", "us",
                        "MILLRACE_BROKER_PORT", "9192"));
        assertThat(up.sync).isTrue();
        assertThat(up.allowHost).containsExactly("shop.example.com", "shop");
        assertThat(up.set).isEqualTo(Map.of("REGION", "us", "LIMIT", "5"));
        assertThat(up.brokerPort).isEqualTo(9192);
    }

    @Test
    void namesThePlaceOfAMistake() {
        assertMistake(
                "port: 1\nbroker-prt: 2\n", ":2:1: There is no setting 'broker-prt'", "Did you mean 'broker-port'?");
        assertMistake("broker: {prt: 2}\n", ":1:10: There is no setting 'broker-prt'", "Did you mean 'broker-port'?");
        assertMistake("port: 1\nport: 2\n", ":2:1: 'port' is already set in line 1", "");
        assertMistake("port: [1\n", "millrace.yaml:2:1: ", "YAML");
        assertMistake("port:\n", ":1:6: A single value is expected here", "");
        assertMistake("set: REGION\n", ":1:6: 'set' must be a map of names to values", "NAME");
        assertMistake("just words\n", ":1:1: This has no key", "port");
        assertMistake("sync: true\nport: many\n", ":2: 'many' is not a valid value for port", "--port");
    }

    private void assertMistake(String file, String message, String hint) {
        assertThatThrownBy(() -> up(file, Map.of()))
                .hasMessageContaining(message)
                .extracting(e -> String.valueOf(((MillraceException) e).hint()))
                .asString()
                .contains(hint);
    }

    @Test
    void knowsItsVariables() throws IOException {
        up("", Map.of("MILLRACE_BROKER_PROT", "1", "MILLRACE_JAVA_OPTIONS", "-Xmx8g"));
        assertThat(warnings)
                .containsExactly("MILLRACE_BROKER_PROT is not a setting. Did you mean MILLRACE_BROKER_PORT?");
        assertThat(up("", Map.of("MILLRACE_PORT", "tcp://10.0.0.7:8080")).port).isEqualTo(8080);
    }

    @Test
    void showsWhereAValueComesFromAndNoSecrets() throws IOException {
        Settings settings = read(
                "set:\n  DB_PASSWORD: hush\n  REGION: eu\nregistry: https://ada:hush@example.com/r\n",
                Map.of("MILLRACE_SYNC", "true"));
        String file = folder.resolve("millrace.yaml").toString();
        assertThat(settings.shown())
                .contains(
                        new Settings.Shown("port", "8080", "default"),
                        new Settings.Shown("sync", "true", "MILLRACE_SYNC"),
                        new Settings.Shown("set.REGION", "eu", file + ":3"),
                        new Settings.Shown("set.DB_PASSWORD", "***", file + ":2"),
                        new Settings.Shown("registry", "https://ada:***@example.com/r", file + ":4"))
                .asString()
                .doesNotContain("hush");
    }
}
