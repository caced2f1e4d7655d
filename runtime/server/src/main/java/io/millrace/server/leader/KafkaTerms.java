package io.millrace.server.leader;

import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.FenceProducersResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/** Terms as the epochs of a transactional id. The id never has a transaction, so only {@link #begin} changes its epoch. */
final class KafkaTerms implements Terms {
    /** A new cluster first creates its transaction log. */
    private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(30);

    private final Admin admin;
    private final TopicAdmin requests;
    private final String id;

    KafkaTerms(Admin admin, String transactionalId) {
        this.admin = admin;
        this.requests = new TopicAdmin(admin, BEGIN_TIMEOUT);
        this.id = transactionalId;
    }

    @Override
    public Term begin() throws InterruptedException {
        FenceProducersResult fenced = admin.fenceProducers(
                List.of(id), new FenceProducersOptions().timeoutMs((int) BEGIN_TIMEOUT.toMillis()));
        return new Term(requests.await(fenced.producerId(id)), requests.await(fenced.epochId(id)));
    }

    @Override
    public Optional<Term> current() throws InterruptedException {
        try {
            TransactionDescription found =
                    requests.await(admin.describeTransactions(List.of(id)).description(id));
            // The coordinator lists a new id with the epoch -1 until its log has the first one.
            return found.producerEpoch() < 0
                    ? Optional.empty()
                    : Optional.of(new Term(found.producerId(), found.producerEpoch()));
        } catch (TransactionalIdNotFoundException e) {
            return Optional.empty();
        }
    }
}
