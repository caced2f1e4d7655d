package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AuditEntry;
import io.millrace.data.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestFilesTest {
    private static final String STORED = """
            {"id":"r1","name":"books","files":["books"],"runFolders":[],"cluster":"http://flink:8081",
             "wishes":{"bootstrapServers":"kafka:9092","savepoints":null,"parallelism":2,"isAnew":true},"digest":"d","settings":"s",
             "consent":{"isForAll":true,"harms":["rows are lost"]},
             "audit":{"user":"ada","address":null,"via":"command","action":"deploy","target":"books","allowed":true,"detail":null}}""";

    private static final DeployRequest REQUEST = new DeployRequest(
            "r1",
            "books",
            Set.of("books"),
            List.of(),
            URI.create("http://flink:8081"),
            new Wishes("kafka:9092", null, 2, true),
            "d",
            "s",
            new DeployRequest.Consent(true, List.of("rows are lost")),
            new AuditEntry("ada", null, "command", "deploy", "books", true, null));

    @TempDir
    private Path project;

    @Test
    void aStoredRequestIsAwaitedOnlyWhileItsCommandTouchesIt() throws IOException {
        RequestFiles requests = new RequestFiles(project);
        requests.write(REQUEST);
        assertThat(requests.read()).isEqualTo(REQUEST);

        Path file = Files.writeString(project.resolve(".millrace/deploy-request.json"), STORED);
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        assertThat(requests.read()).isEqualTo(REQUEST);
        assertThat(requests.isAwaited()).isFalse();
        requests.touch();
        assertThat(requests.isAwaited()).isTrue();
    }

    @Test
    void aReplyThatIsBeingWrittenIsNotRead() throws IOException {
        RequestFiles requests = new RequestFiles(project);
        requests.write(REQUEST);
        RequestFiles.Reply notice = new RequestFiles.Reply("two\nlines", null);
        RequestFiles.Reply outcome =
                new RequestFiles.Reply(null, new RequestFiles.Failure(ErrorCode.DATA, "no", null, "a harm"));

        requests.begin(REQUEST);
        requests.reply(REQUEST, notice);
        requests.reply(REQUEST, outcome);
        Files.writeString(project.resolve(".millrace/deploy-r1.log"), "{\"notice\":", StandardOpenOption.APPEND);

        assertThat(requests.replies(REQUEST)).containsExactly(notice, outcome);
    }
}
