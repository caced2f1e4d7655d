package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/** Repeats the reads of a test on a replica of its server, and waits until both give the same answer. Thread-safe. */
final class ReplicaMirror implements AutoCloseable {
    private static final Pattern READ = Pattern.compile("(?is)\\s*(SELECT|TABLE)\\s.*");

    /** These change something, or depend on the session or the moment. */
    private static final Pattern NOT_REPEATABLE = Pattern.compile(
            "(?i)(next|set|curr|last)val|set_config|pg_(terminate|cancel|stat|\\w*advisory|backend|sleep)|now\\(|current_|random|millrace_|FOR (UPDATE|SHARE)");

    /** What docs/scale.md lists under the limits of replicas. */
    private static final String LEADER_ONLY = "a read replica cannot";

    private final RunningFolder up;
    private final Path folder;
    private final RunningReplica serve;
    private final PortScript leader;
    private final PortScript replica;

    ReplicaMirror(RunningFolder up) throws Exception {
        this.up = up;
        this.folder = Files.createTempDirectory("replica");
        this.serve = new RunningReplica(folder, up.place().broker());
        this.leader = new PortScript("jdbc:" + up.place().sql());
        this.replica = new PortScript(serve.jdbcUrl());
    }

    /** Repeats the queries in a message of the SQL port. They run in sessions of their own, and so see what is committed. */
    synchronized void repeatSql(String message) {
        for (String statement : message.split(";", -1)) {
            if (READ.matcher(statement).matches()
                    && !NOT_REPEATABLE.matcher(statement).find()) {
                awaitSame(statement, () -> PortScript.withoutMessages(leader.run(statement)), () -> {
                    String answer = replica.run(statement);
                    return PortScript.withoutMessages(answer.contains(LEADER_ONLY) ? leader.run(statement) : answer);
                });
            }
        }
    }

    synchronized void repeatHttp(String path) {
        awaitSame(
                path,
                () -> content(up.get(path)),
                () -> content(Json.mapper().readTree(serve.get(path).split(" ", 2)[1])));
    }

    private static String content(JsonNode answer) throws Exception {
        JsonNode read = Json.mapper().readTree(answer.toString());
        return List.of(
                        read.path("rows")
                                .valueStream()
                                .map(JsonNode::toString)
                                .sorted()
                                .toList(),
                        read.path("columns"),
                        read.path("warnings"))
                .toString();
    }

    private static void awaitSame(String read, Callable<String> ofLeader, Callable<String> ofReplica) {
        try {
            try {
                RunningFolder.until(read, () -> ofReplica.call().equals(ofLeader.call()));
            } catch (AssertionError e) {
                assertThat(ofReplica.call())
                        .as("a replica's answer to %s", read)
                        .isEqualTo(ofLeader.call());
            }
        } catch (Exception e) {
            throw new AssertionError(read + " could not be repeated", e);
        }
    }

    @Override
    public void close() {
        try (serve;
                leader) {
            replica.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        } finally {
            FileTrees.deleteQuietly(folder);
        }
    }
}
