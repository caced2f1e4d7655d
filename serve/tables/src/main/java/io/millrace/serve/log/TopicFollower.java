package io.millrace.serve.log;

/** @deprecated use {@link io.millrace.kafka.TopicFollower}; {@link LogClients#newFollower} creates one */
@Deprecated
public final class TopicFollower extends io.millrace.kafka.TopicFollower {
    public TopicFollower(LogClients clients) {
        super(LogClients.FOLLOWER_NAME, clients.address(), clients::consumer);
    }
}
