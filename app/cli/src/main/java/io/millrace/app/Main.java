package io.millrace.app;

import io.millrace.app.command.Cli;
import io.millrace.base.PublicApi;

/**
 * Where the process starts. Results go to standard output, everything else to standard error. Exit codes: 0 done, 1 failed
 * while running, 2 wrong use or an SQL error.
 */
@PublicApi
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        Cli.main(arguments);
    }

    /** Runs a command line and returns its exit code. */
    public static int run(String... arguments) {
        return Cli.run(arguments);
    }
}
