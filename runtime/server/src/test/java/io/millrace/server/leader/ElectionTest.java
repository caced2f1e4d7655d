package io.millrace.server.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LeaderGate;
import io.millrace.kafka.ProcessLead;
import io.millrace.kafka.ProduceClient;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.Await;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ElectionTest {
    private static final ProducerRecord<byte[], byte[]> ROW = new ProducerRecord<>("rows", new byte[1]);

    @Test
    void aFormerLeaderWritesNothingAndTakesNoWriterBack() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker);
                Election old = new Election(broker.bootstrapServers(), "shop", "a")) {
            topics.create(TopicSpec.of("rows"));
            KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
            KafkaClients writer = clients.transactional("writer", Await.LIMIT);
            old.takeLead();
            ProduceClient batches = new ProduceClient(writer.settings(ProducerProfile.BULK));
            try (var unfenced = clients.transactional("other", Await.LIMIT).producer(ProducerProfile.BULK);
                    var reopened = writer.producer(ProducerProfile.BULK);
                    var plain = clients.producer(ProducerProfile.BULK);
                    Admin admin = clients.admin();
                    Election neighbor = new Election(broker.bootstrapServers(), "depot", "b");
                    Election next = new Election(broker.bootstrapServers(), "shop", "c")) {
                neighbor.takeLead();
                unfenced.initTransactions();
                unfenced.beginTransaction();
                unfenced.send(ROW).get();

                next.takeLead();
                try (var successor = writer.producer(ProducerProfile.BULK)) {
                    successor.initTransactions();
                    assertThat(List.<Runnable>of(
                                    unfenced::commitTransaction,
                                    reopened::initTransactions,
                                    batches::init,
                                    batches::commit,
                                    () -> admin.fenceProducers(List.of("writer")),
                                    () -> admin.deleteTopics(List.of("rows"))))
                            .allSatisfy(write ->
                                    assertThatThrownBy(write::run).isInstanceOf(ProducerFencedException.class));
                    assertThatThrownBy(() -> plain.send(ROW).get()).hasCauseInstanceOf(ProducerFencedException.class);
                    successor.beginTransaction();
                    successor.send(ROW).get();
                    successor.commitTransaction();
                }
                assertThat(old.gate().isSuperseded(Await.LIMIT)).isTrue();
                neighbor.gate().confirm(Await.LIMIT);
                next.gate().confirm(Await.LIMIT);
            } finally {
                batches.close(Duration.ZERO);
            }
        }
    }

    @Test
    void theLeadOutlastsAnOutageAndTheExpiryOfItsId(@TempDir Path data) throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(data);
        EmbeddedBroker first = EmbeddedBroker.start(options);
        String address = first.bootstrapServers();
        try (Election leader = new Election(address, "shop", "a")) {
            try (first) {
                leader.takeLead();
            }
            assertThatThrownBy(() -> leader.gate().confirm(Duration.ofMillis(100)))
                    .isInstanceOf(TimeoutException.class);
            try (EmbeddedBroker second = EmbeddedBroker.start(
                            options.withPort(URI.create("kafka://" + address).getPort())
                                    .withBrokerSettings(Map.of(
                                            "transactional.id.expiration.ms",
                                            "2000",
                                            "transaction.remove.expired.transaction.cleanup.interval.ms",
                                            "100")));
                    Admin admin =
                            KafkaClients.of(second.bootstrapServers(), "test").admin()) {
                Terms terms = new KafkaTerms(admin, Election.PREFIX + "shop");
                Set<Term> seen = new HashSet<>();
                Await.until("the id was renewed", () -> {
                    terms.current().ifPresent(seen::add);
                    return seen.size() > 1;
                });
                leader.gate().confirm(Await.LIMIT);
            }
        }
    }

    /** Denies all groups, and everything of the project "denied". */
    public static final class WithoutGroups extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            return actions.stream()
                    .map(Action::resourcePattern)
                    .map(resource -> resource.resourceType() == ResourceType.GROUP
                                    || resource.name().endsWith("denied")
                            ? AuthorizationResult.DENIED
                            : AuthorizationResult.ALLOWED)
                    .toList();
        }
    }

    @Test
    void missingRightsStopOnlyANewStandby() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort()
                        .withBrokerSettings(Map.of("authorizer.class.name", WithoutGroups.class.getName())));
                Election leader = new Election(broker.bootstrapServers(), "shop", "a");
                Election standby = new Election(broker.bootstrapServers(), "shop", "b");
                Election denied = new Election(broker.bootstrapServers(), "denied", "c")) {
            leader.awaitVacancy(false);
            leader.takeLead();
            assertThatThrownBy(() -> standby.awaitVacancy(false)).hasMessageContaining("cannot watch the leader");
            leader.gate().confirm(Await.LIMIT);

            standby.awaitVacancy(true);
            standby.takeLead();
            Await.until("the leader notices", leader::isLost);

            denied.awaitVacancy(true);
            denied.takeLead();
            assertThat(denied.gate()).isSameAs(LeaderGate.OPEN);
        }
    }

    @Test
    void aPausedDeletionSparesTheTopicOfTheSuccessor() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics successor = Topics.of(broker)) {
            successor.create(TopicSpec.of("rows"));
            AtomicBoolean pauses = new AtomicBoolean(true);
            ProcessLead paused = new ProcessLead("shop", (maxAge, timeout) -> {
                if (pauses.getAndSet(false)) {
                    successor.delete("rows");
                    successor.create(TopicSpec.of("rows"));
                }
            });
            paused.register();
            try (Topics former = Topics.of(broker)) {
                assertThatThrownBy(() -> former.delete("rows")).hasMessageContaining("does not exist");
                assertThat(successor.list()).contains("rows");
                former.delete("rows");
                assertThatThrownBy(() -> former.delete("rows")).hasMessageContaining("does not exist");
            } finally {
                paused.unregister();
            }
        }
    }

    @Test
    void aLeadThatIsTakenLaterConfirmsNothingBefore() {
        AtomicReference<Term> known = new AtomicReference<>();
        Terms terms = new Terms() {
            @Override
            public Term begin() {
                return known.updateAndGet(last -> new Term(1, last.epoch() + 1));
            }

            @Override
            public Optional<Term> current() {
                return Optional.of(Optional.ofNullable(known.get()).orElseThrow(TimeoutException::new));
            }
        };
        try (Lead lead = Lead.takeLater(terms)) {
            assertThatThrownBy(() -> lead.confirm(LeaderGate.LEASE, Duration.ofMillis(50)))
                    .isInstanceOf(TimeoutException.class);
            known.set(new Term(1, 7));
            lead.confirm(Await.LIMIT);
            assertThat(known.get().epoch()).isEqualTo(8);
        }
    }
}
