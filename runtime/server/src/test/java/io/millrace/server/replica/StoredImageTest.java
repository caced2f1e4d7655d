package io.millrace.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.base.privileges.Privileges;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ReadSchema;
import io.millrace.server.image.TableCondition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** Records as the first release with images wrote them, and what a replica concludes from them. */
class StoredImageTest {
    private static final String SCHEMA = """
        {"dialect":"POSTGRES","strictDialect":true,"clientTypes":"TEXT","schemas":["report"],
         "relations":[{"name":"v","kind":"VIEW","query":"SELECT id FROM t","columns":[{"name":"id","type":"INT"}],"inputs":["t"]}],
         "definitions":{"types":{"e":["create type e as enum ( 'b' , 'a' )"]},"views":{"v":"create view v as select id from t"},
                        "functions":{},"otherFunctions":["f"]}}""";
    private static final String STATUSES = """
        {"tables":{"t":{"conditions":[{"kind":"stopped","pipeline":"p","sinceMillis":1000},{"kind":"altered"},
                                      {"kind":"rows-left-out","pipeline":"p","rows":2,"input":null}],
                        "writer":"p","pending":false,"point":{"ends":{"0":7},"frontier":{"9f":3}}}}}""";
    private static final String HEARTBEAT = "{\"process\":\"a\",\"revision\":4}";

    private final AtomicLong nanos = new AtomicLong(-5);
    private final LeaderState leader = new LeaderState(nanos::get, false);

    private static byte[] stored(String json) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static void assertStable(String json, Class<?> type) throws IOException {
        assertThat(Json.mapper().readTree(Json.mapper().writeValueAsString(ImageLog.decode(stored(json), type))))
                .isEqualTo(Json.mapper().readTree(json));
    }

    @Test
    void theFormatIsStable() throws IOException {
        assertThat(ImageLog.decode(stored(SCHEMA), ReadSchema.class))
                .extracting(
                        schema -> schema.relations().get(0).id(),
                        schema -> schema.definitions().hasView("v"),
                        ReadSchema::privileges)
                .containsExactly("v", true, Privileges.CLOSED);
        assertStable("""
                {"schemas":["report"],
         "relations":[{"name":"v","kind":"VIEW","query":"","columns":[{"name":"id","type":"INT"}],"inputs":["t"],"id":"w"}],
         "definitions":{"types":{"e":["create type e as enum ( 'b' , 'a' )"]},"views":{"v":"create view v as select id from t"},
                        "functions":{},"otherFunctions":["f"]},
         "timeZone":"Europe/Oslo",
         "privileges":{"relations":{"v":{"granted":{"staff":"r"},"effective":{"*":"U","ann":"r"},"revoked":[]}},
                       "schemas":{"public":{"*":"UC"}},"defaults":{"public":{"granted":{},"effective":{"*":"U"},"revoked":[]}},
                       "roles":{"created":["staff"],"members":{"staff":["ann"]}},
                       "topics":{"pay":["s"]},"topicPatterns":{"pay.*":["s"]},"servedTopics":["own"]}}""", ReadSchema.class);
        assertThat(ImageLog.decode(stored("""
        {"relations":{},"schemas":{},"closedSchemas":[],"roles":{"created":[],"members":{}},"topics":{},"topicPatterns":{},"servedTopics":[]}"""), Privileges.class))
                .as("of 832a71ce6")
                .isEqualTo(Privileges.CLOSED);
        assertStable(STATUSES, ImageLog.Statuses.class);
        assertStable(HEARTBEAT, ImageLog.Heartbeat.class);
        assertStable(
                "{\"id\":\"1\",\"goal\":\"POINT\",\"tables\":[\"t\"],\"timeoutMillis\":3000}", ImageLog.Request.class);
        assertStable("{\"id\":\"1\",\"reached\":true,\"tables\":{}}", ImageLog.Answer.class);
    }

    @Test
    void aConditionOfALaterReleaseStillWarns() throws IOException {
        leader.accept(ImageLog.Part.STATUSES, stored(STATUSES.replace("stopped", "later")), true);
        assertThat(leader.status("t").conditions()).startsWith(new TableCondition.Unknown());
    }

    @Test
    void onlyARecentHeartbeatAfterAReadableImageCounts() throws IOException {
        leader.accept(ImageLog.Part.SCHEMA, stored(SCHEMA), false);
        leader.accept(ImageLog.Part.STATUSES, stored(STATUSES), false);
        leader.accept(ImageLog.Part.HEARTBEAT, stored(HEARTBEAT), false);
        assertThat(leader.isSilent()).isTrue();
        leader.accept(ImageLog.Part.HEARTBEAT, stored(HEARTBEAT), true);
        assertThat(leader.isSilent()).isFalse();

        nanos.addAndGet(LeaderState.MAX_SILENCE.toNanos() + 1);
        leader.accept(ImageLog.Part.STATUSES, stored("{}"), true);
        leader.accept(ImageLog.Part.HEARTBEAT, stored(HEARTBEAT), true);
        assertThat(leader.isSilent()).isTrue();
    }
}
