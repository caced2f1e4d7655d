package io.millrace.plan.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored plans call kernels by name, so none may disappear or change its parameters. */
class KernelTest {
    private static final Path RELEASED = Path.of("src/test/resources/kernels.txt");

    @Test
    void everyKernelIsOnRecordAndStays() throws IOException {
        List<String> present = Kernel.methods().stream()
                .map(method -> method.getName()
                        + Stream.of(method.getParameterTypes())
                                .map(Class::getSimpleName)
                                .collect(Collectors.joining(", ", "(", ")")))
                .toList();

        assertThat(present)
                .as("add a line to %s for a new kernel, and change no other", RELEASED)
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(RELEASED));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pg$numericdivide$numeric38_18  | DECIMAL(38, 18)
            pg$jsonelements$_text2147483646 | ARRAY<VARCHAR(2147483646)>
            pg$datetrunc$timestamptz3      | TIMESTAMP_LTZ(3)
            pg$integerabs$int2             | SMALLINT
            """)
    void aPlannedNameGivesTheResultType(String name, String type) {
        Kernel kernel = Kernel.parse(name).orElseThrow();

        assertThat(kernel.resultType().asSummaryString()).isEqualTo(type);
        assertThat(kernel.plannedName()).isEqualTo(name);
    }
}
