package io.millrace.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.app.command.RootCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchCommandTest {
    @Test
    void theCommandsAndOptionsOfThePageExist() throws IOException {
        String page = Files.readString(Path.of("../../docs/benchmarks.md"));
        List<String> options = Stream.of(new CommandLine(new BenchCommand()), new RootCommand().commandLine("up"))
                .flatMap(parent -> parent.getSubcommands().values().stream())
                .flatMap(command -> command.getCommandSpec().optionsMap().keySet().stream())
                .toList();

        assertThat(found("(?m)^    \\./millrace bench ([^#\\n]*)", page))
                .isNotEmpty()
                .allSatisfy(line -> assertThatCode(() -> new CommandLine(new BenchCommand())
                                .setCaseInsensitiveEnumValuesAllowed(true)
                                .parseArgs(line.split(" +")))
                        .doesNotThrowAnyException());
        assertThat(found("`(--[a-z-]+)", page)).isNotEmpty().isSubsetOf(options);
    }

    private static List<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
