package io.millrace.bench.command;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import picocli.CommandLine.Option;

/** The options of benchmarks that send the same events to two variants of a job. */
final class BenchPairOptions {
    @Option(
            names = "--events",
            paramLabel = "N",
            description = "Events of each measurement, and of its warm-up. Default: ${DEFAULT-VALUE}.")
    int events = 3_000_000;

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "How often both are measured. Default: ${DEFAULT-VALUE}.")
    int pairs = 3;

    void validate() {
        if (events < 1 || pairs < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--events and --pairs must be at least 1");
        }
    }
}
