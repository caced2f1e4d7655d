package io.millrace.connect.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.file.FileConnector;
import io.millrace.connect.file.FileLocation;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;

/** A mock of a bucket that may be listed only below {@code team/}, whose one object may not be read, and whose first pages are empty. */
class RestrictedBucketTest {
    private static final String OBJECT = "team/reports/secret.csv";
    private static final RowType TYPE = TestRows.rowType("n INT");

    private final Map<String, String> settings = new HashMap<>(Map.of("s3.access-key", "a", "s3.secret-key", "b"));
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", RestrictedBucketTest::answer);
        server.start();
        settings.put("s3.endpoint", "http://127.0.0.1:" + server.getAddress().getPort());
        FileLocation.configure(settings);
    }

    @AfterEach
    void stop() {
        settings.keySet().forEach(System::clearProperty);
        server.stop(0);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
        Matcher prefix = Pattern.compile("prefix=(team/[^&]*)").matcher(query);
        if (exchange.getRequestURI().getPath().startsWith("/cold")) {
            answerOfArchive(exchange, query.contains("list-type"));
            return;
        } else if (!prefix.find()) {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
            return;
        }
        String page = "<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>";
        if (query.contains("continuation-token")) {
            page = OBJECT.startsWith(prefix.group(1)) ? "<Contents><Key>" + OBJECT + "</Key></Contents>" : "";
        }
        byte[] body = ("<ListBucketResult>" + page + "</ListBucketResult>").getBytes(UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static void answerOfArchive(HttpExchange exchange, boolean isListing) throws IOException {
        String object =
                "<Contents><Key>%s</Key><Size>1</Size><ETag>e</ETag><StorageClass>%1$s</StorageClass></Contents>";
        byte[] body = (isListing
                        ? "<ListBucketResult>" + object.formatted("GLACIER") + object.formatted("GLACIER_IR")
                                + "</ListBucketResult>"
                        : "<Error><Code>InvalidObjectState</Code></Error>")
                .getBytes(UTF_8);
        exchange.sendResponseHeaders(isListing ? 200 : 403, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Test
    void anArchivedObjectIsKnownAsSuch() throws IOException {
        try (Stream<Path> listing = Files.list(FileLocation.of("s3://cold/"))) {
            List<Path> objects = listing.toList();
            assertThat(Files.getAttribute(objects.get(0), "s3:archived")).isEqualTo(true);
            assertThat(Files.getAttribute(objects.get(1), "s3:archived")).isEqualTo(false);
            assertThatThrownBy(() -> Files.readAllBytes(objects.get(0))).hasMessageContaining("is archived");
        }
    }

    /** Without a cached token, the SDK asks no server. */
    @Test
    void aProfileOfIdentityCenterIsUsedAndItsFailureIsReported() {
        assumeTrue(System.getenv("AWS_ACCESS_KEY_ID") == null, "these credentials take precedence");
        ProfileFile file = ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content(new ByteArrayInputStream("""
                [profile shop]
                sso_session = millrace-test
                sso_account_id = 111122223333
                sso_role_name = Reader
                [sso-session millrace-test]
                sso_region = eu-west-1
                sso_start_url = https://sso.invalid/start
                """.getBytes(UTF_8)))
                .build();

        assertThatThrownBy(S3Settings.credentials(() -> file, "shop")::resolveCredentials)
                .hasMessageContaining("aws sso login");
    }

    @Test
    void foldersAreFoundAndAForbiddenObjectIsNotCalledMissing() {
        assertThat(Files.isDirectory(FileLocation.of("s3://shared/team/reports")))
                .isTrue();
        assertThat(Files.notExists(FileLocation.of("s3://shared/team/other"))).isTrue();
        assertThatThrownBy(() -> Files.size(FileLocation.of("s3://shared/" + OBJECT)))
                .isInstanceOf(AccessDeniedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"team", "team/new"})
    void aSinkNeedsRightsOnlyBelowItsPath(String folder) throws Exception {
        try (Sink sink = sink(folder)) {
            sink.open();
            assertThat(sink.resume(new Lineage("numbers", "a1"))).hasValue(0);
        }
        try (Sink sink = sink("others")) {
            assertThatThrownBy(sink::open).hasMessageContaining("no permission for s3://shared/others");
        }
    }

    private static Sink sink(String folder) {
        Map<String, String> options =
                Map.of("connector", "filesystem", "path", "s3://shared/" + folder, "format", "csv");
        TableDefinition table = new TableDefinition("`t`", "t", TYPE, List.of(), List.of(), options);
        return new ConnectorRegistry(List.of(new FileConnector()))
                .createSink(new SinkRequest(table, TYPE, List.of(), Set.of(RowKind.INSERT)));
    }

    @Test
    void credentialsThatFailOnceAreAskedForAgain() {
        AtomicInteger calls = new AtomicInteger();
        AwsCredentialsProvider role = () -> {
            if (calls.getAndIncrement() == 0) {
                throw SdkClientException.create("not yet");
            }
            return AwsBasicCredentials.create("key", "secret");
        };
        AwsCredentialsProvider credentials = S3Settings.orAnonymous(AwsCredentialsProviderChain.of(role));

        assertThat(credentials.resolveCredentials().accessKeyId()).isNull();
        assertThat(credentials.resolveCredentials().accessKeyId()).isEqualTo("key");
    }
}
