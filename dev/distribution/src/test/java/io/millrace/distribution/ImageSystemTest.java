package io.millrace.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ImageSystemTest {
    /** The first is the smallest container that the manual allows. */
    @ParameterizedTest
    @ValueSource(strings = {"-XX:MaxRAM=1g", "-XX:MaxRAM=4g -XX:MaxRAMPercentage=65", "-Xmx300m"})
    void theYoungGenerationHasAFifthOfTheHeap(String memory) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(memory.split(" ", -1)));
        command.addAll(ImageSystem.javaOptions(Path.of("../../app")));
        command.addAll(List.of("-XX:+PrintFlagsFinal", "-version"));
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String flags = new String(java.getInputStream().readAllBytes(), UTF_8);

        assertThat(java.waitFor()).as(flags).isZero();
        assertThat(flag(flags, "NewSize") / flag(flags, "MaxHeapSize")).isBetween(0.18, 0.22);
        assertThat(flag(flags, "MaxNewSize")).isEqualTo(flag(flags, "NewSize"));
    }

    private static double flag(String flags, String name) {
        Matcher value = Pattern.compile(" " + name + " += (\\d+)").matcher(flags);
        assertThat(value.find()).as(name).isTrue();
        return Long.parseLong(value.group(1));
    }
}
