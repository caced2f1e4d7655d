package io.millrace.kafka;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Asks a cluster what the user of an admin client may do, without creating anything and without the right to read ACLs. Kafka lists a user's
 * rights only for topics that exist. For other resources it shows whether the user has any, since each implies the right to describe.
 */
public final class RightsProbe {
    private final Admin admin;
    private final TopicAdmin topics;

    /**
     * What the cluster says about a topic.
     *
     * @param isVisible false if the user has no right on it, and cannot learn whether it exists
     * @param rights null if it does not exist, or the cluster does not list them
     */
    public record Topic(
            boolean isVisible, boolean exists, @Nullable Set<AclOperation> rights) {
        /** Those of the needed rights that the user is known to lack. */
        public Set<AclOperation> lacking(Set<AclOperation> needed) {
            Set<AclOperation> lacking = EnumSet.copyOf(needed);
            if (isVisible) {
                lacking.removeAll(rights == null ? needed : rights);
            }
            return lacking;
        }
    }

    public RightsProbe(Admin admin, Duration timeout) {
        this.admin = admin;
        this.topics = new TopicAdmin(admin, timeout);
    }

    public Topic topic(String name) throws InterruptedException {
        return topic(Objects.requireNonNull(
                admin.describeTopics(List.of(name), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                        .topicNameValues()
                        .get(name)));
    }

    private Topic topic(Future<TopicDescription> description) throws InterruptedException {
        try {
            return new Topic(true, true, topics.await(description).authorizedOperations());
        } catch (UnknownTopicOrPartitionException e) {
            return new Topic(true, false, null);
        } catch (AuthorizationException e) {
            return new Topic(false, false, null);
        }
    }

    /** Those of some topics that the user is known not to be allowed to read. */
    public Set<String> unreadable(Set<String> names) throws InterruptedException {
        Set<String> refused = new HashSet<>();
        for (Map.Entry<String, KafkaFuture<TopicDescription>> each : admin.describeTopics(
                        names, new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .topicNameValues()
                .entrySet()) {
            if (!topic(each.getValue()).lacking(Set.of(AclOperation.READ)).isEmpty()) {
                refused.add(each.getKey());
            }
        }
        return refused;
    }

    public boolean mayCreate(String topic) throws InterruptedException {
        NewTopic trial = new NewTopic(topic, Optional.empty(), Optional.empty());
        return isAllowed(admin.createTopics(List.of(trial), new CreateTopicsOptions().validateOnly(true))
                .all());
    }

    public boolean hasAnyRightOnGroup(String group) throws InterruptedException {
        return isAllowed(admin.listConsumerGroupOffsets(group).all());
    }

    public boolean hasAnyRightOnTransactionalId(String id) throws InterruptedException {
        return isAllowed(admin.describeTransactions(List.of(id)).all());
    }

    private boolean isAllowed(Future<?> request) throws InterruptedException {
        try {
            topics.await(request);
            return true;
        } catch (AuthorizationException e) {
            return false;
        } catch (TopicExistsException
                | PolicyViolationException
                | GroupIdNotFoundException
                | TransactionalIdNotFoundException e) {
            return true; // the right is checked first
        }
    }
}
