package io.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The seeds that an oracle could not compare. Each fails its test, unless {@value #FILE} lists it with a reason. */
public final class UncomparedSeeds {
    private static final String FILE = "uncompared-seeds.txt";

    private final String oracle;
    private final List<String> unlisted = new ArrayList<>();

    public UncomparedSeeds(Class<?> oracle) {
        this.oracle = oracle.getSimpleName();
    }

    public void add(long seed, String why, String sql) {
        try (InputStream in = Objects.requireNonNull(UncomparedSeeds.class.getResourceAsStream("/" + FILE))) {
            if (new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .noneMatch(line -> line.matches(oracle + " +" + seed + " +\\S.*"))) {
                unlisted.add("Seed " + seed + " was not compared: " + why + "\n    " + sql);
                System.out.println(unlisted.get(unlisted.size() - 1));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void assertAllListed() {
        assertThat(unlisted)
                .as("seeds that were not compared; fix the cause, or list them in " + FILE)
                .isEmpty();
    }
}
