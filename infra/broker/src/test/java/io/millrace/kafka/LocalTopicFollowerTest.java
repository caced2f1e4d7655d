package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same cases with a broker whose log the follower can see. */
@Tag("slow")
class LocalTopicFollowerTest extends TopicFollowerTest {
    @BeforeAll
    static void shareLog() {
        broker.shareLog();
    }

    @Test
    void sleepsUntilATopicAppearsOrGrows() throws Exception {
        follow("appears");
        String topic = follow(broker.newTopic());
        awaitSleep();
        broker.write(topic, "a=1");
        assertThat(calls.take()).isEqualTo("a=1");

        awaitSleep();
        broker.topics().createIfMissing(CompactedTopic.newTopic("appears", Map.of()));
        broker.write("appears", "b=1");
        assertThat(calls.take()).isEqualTo("b=1");
    }

    @Test
    void hasNoProblemWhileNoneOfItsTopicsExists() throws Exception {
        follower.current(List.of(follow("missing"))).get();
        awaitSleep();
        assertThat(follower.problem()).isNull();
    }

    @Test
    void noticesARecreatedTopicWhileItSleeps() throws Exception {
        String topic = broker.newTopic();
        broker.write(topic, "a=1", "b=1");
        follow(topic);
        follower.current(List.of(topic)).get();
        calls.clear();
        awaitSleep();

        broker.recreate(topic);
        broker.write(topic, "c=1");
        assertThat(calls.take()).isEqualTo("dropped before " + Long.MAX_VALUE);
    }

    private static void awaitSleep() throws Exception {
        while (!isSleeping()) {
            Thread.sleep(20);
        }
    }

    private static boolean isSleeping() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().equals("test-follower"))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(LocalEnds.class.getName())
                        && frame.getMethodName().equals("await"));
    }
}
