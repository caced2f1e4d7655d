package io.millrace.bench.stack;

import java.util.List;

/**
 * How a benchmark starts {@code millrace up}.
 *
 * @param program the main class of the command line
 * @param heap such as {@code 1g}
 */
public record ServerSettings(Class<?> program, int workers, String heap, List<String> jvmOptions) {}
