package io.millrace.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A project in a temporary folder, for {@code millrace test} and {@code millrace check}. */
record TestProjectFolder(Path path) {
    static final String KAFKA = "'connector' = 'kafka', 'topic' = 't', 'properties.bootstrap.servers' = '${BROKER}',"
            + " 'scan.startup.mode' = 'earliest-offset', 'format' = 'json'";
    static final String UPSERT_KAFKA = "'connector' = 'upsert-kafka', 'topic' = 'u', 'properties.bootstrap.servers' ="
            + " '${BROKER}', 'key.format' = 'json', 'value.format' = 'json'";

    /** Writes a file in which {@code KAFKA} and {@code UPSERTS} stand for the options of a topic. */
    TestProjectFolder with(String name, String text) throws IOException {
        Files.createDirectories(path.resolve(name).getParent());
        Files.writeString(path.resolve(name), text.replace("KAFKA", KAFKA).replace("UPSERTS", UPSERT_KAFKA));
        return this;
    }

    String read(String name) throws IOException {
        return Files.readString(path.resolve(name));
    }

    /** Runs a command on the project. Its output has paths relative to the project. */
    CommandRun run(String command, String... options) {
        CommandRun run = CommandRun.of(Stream.concat(Stream.of(command, path.toString()), Stream.of(options))
                .toArray(String[]::new));
        return new CommandRun(run.exitCode(), run.out().replace(path + "/", ""), run.err());
    }

    /** Runs these tests, as the file {@code tests/t.sql}. */
    CommandRun test(String tests, String... options) throws IOException {
        return with("tests/t.sql", tests).run("test", options);
    }
}
