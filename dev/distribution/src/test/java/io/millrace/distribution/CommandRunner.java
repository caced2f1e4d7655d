package io.millrace.distribution;

import io.millrace.Millrace;
import io.millrace.app.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs many command lines of Millrace in one JVM, with a broker and a schema registry of their own. Its class path is this class and
 * the jars of a package, so it must not use other test classes.
 */
final class CommandRunner {
    static final String START = "#### start ";
    static final String END = "#### exit code ";

    private CommandRunner() {}

    /** @param arguments a file with a line for each command: its name and its arguments, separated by tabs */
    public static void main(String[] arguments) throws IOException {
        try (Millrace servers = Millrace.start()) {
            String variables = "\t-D\tBROKER=" + servers.broker() + "\t-D\tREGISTRY=" + servers.registry();
            for (String line : Files.readAllLines(Path.of(arguments[0]))) {
                String[] parts = line.split("\t", 2);
                System.out.println(START + parts[0]);
                int code = Main.run((parts[1] + variables).split("\t"));
                System.out.println("\n" + END + code);
            }
        }
        System.exit(0);
    }
}
