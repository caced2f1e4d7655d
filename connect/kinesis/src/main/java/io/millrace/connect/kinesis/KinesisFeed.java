package io.millrace.connect.kinesis;

import io.millrace.base.Futures;
import io.millrace.base.Threads;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.PartitionMerger;
import io.millrace.data.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.ListShardsResponse;
import software.amazon.awssdk.services.kinesis.model.Shard;

/**
 * Brings the records of a stream into the log, together with where each shard goes on. A few shards at a time are asked side by side;
 * what they answer is written as one.
 */
final class KinesisFeed implements Feed {
    /** Requests at a time. Each answer can have 10 MB. */
    private static final int THREADS = 8;

    /** So many bytes of records are written as soon as they have come. */
    private static final long BYTES_AT_ONCE = 4L << 20;

    /** The shortest retention that a stream can have. */
    private static final Duration MIN_RETENTION = Duration.ofHours(24);

    private final StreamOptions stream;
    private final ReadOptions reading;
    private final Supplier<KinesisClient> clients;
    private final Map<String, ShardReader> readers = new HashMap<>();
    private List<Shard> shards = List.of();
    private volatile boolean isConnected;

    KinesisFeed(StreamOptions stream, ReadOptions reading, Supplier<KinesisClient> clients) {
        this.clients = clients;
        this.stream = stream;
        this.reading = reading;
    }

    @Override
    public void run(@Nullable String position, FeedOutput output) throws Exception {
        ExecutorService threads =
                Executors.newFixedThreadPool(THREADS, Threads.daemonFactory("kinesis " + stream.table()));
        try (KinesisClient client = clients.get()) {
            read(client, ShardPositions.parse(position), threads, output);
        } catch (RuntimeException e) {
            throw StreamClient.failure(e, stream);
        } finally {
            threads.shutdownNow();
        }
    }

    private void read(KinesisClient client, ShardPositions positions, ExecutorService threads, FeedOutput output)
            throws Exception {
        readers.clear(); // those of an earlier run may have read more than was written
        ResentParts resent = new ResentParts();
        PartitionMerger merger = new PartitionMerger(output);
        Set<String> merged = Set.of();
        long discoveredMillis = 0;
        while (true) {
            long nowMillis = System.currentTimeMillis();
            if (nowMillis - discoveredMillis >= reading.discoveryMillis()) {
                discoveredMillis = nowMillis;
                reportExpired(client, positions, nowMillis, output);
                discover(client, positions, nowMillis, output);
                Set<String> current = shards.stream()
                        .filter(positions::isOpen)
                        .map(Shard::shardId)
                        .collect(Collectors.toCollection(TreeSet::new));
                if (!current.equals(merged)) {
                    merged = current;
                    merger.begin(current.toString().hashCode() << 1 | 1, current);
                }
                var unused = merger.write(positions.text());
                isConnected = true;
            }
            List<ShardReader> open = shards.stream()
                    .filter(positions::isOpen)
                    .map(shard -> readers.computeIfAbsent(
                            shard.shardId(), id -> new ShardReader(client, stream, reading, shard)))
                    .toList();
            List<ShardReader> due = open.stream()
                    .filter(reader -> reader.dueMillis() <= nowMillis)
                    .toList();
            if (due.isEmpty()) {
                long next =
                        open.stream().mapToLong(ShardReader::dueMillis).min().orElse(Long.MAX_VALUE);
                next = Math.min(next, discoveredMillis + reading.discoveryMillis());
                TimeUnit.MILLISECONDS.sleep(Math.max(1, next - nowMillis));
            } else if (copy(due, threads, positions, resent, merger)) {
                discoveredMillis = 0; // a shard has ended: others follow
            }
        }
    }

    /** Kinesis silently moves an iterator past expired records, and sequence numbers have gaps anyway, so only the time can tell. */
    private void reportExpired(KinesisClient client, ShardPositions positions, long nowMillis, FeedOutput output)
            throws InterruptedException {
        long readUntilMillis = positions.readUntilMillis();
        if (readUntilMillis < nowMillis - MIN_RETENTION.toMillis()) {
            long horizonMillis = nowMillis - retention(client).toMillis();
            if (readUntilMillis < horizonMillis) {
                output.reportGap(
                        "any records that " + stream.server() + " got between " + Instant.ofEpochMilli(readUntilMillis)
                                + " and " + Instant.ofEpochMilli(horizonMillis) + " have expired unread");
                positions.resetTimes();
            }
        }
    }

    private Duration retention(KinesisClient client) {
        try {
            return Duration.ofHours(client.describeStreamSummary(
                            request -> request.streamName(stream.arn() == null ? stream.name() : null)
                                    .streamARN(stream.arn()))
                    .streamDescriptionSummary()
                    .retentionPeriodHours());
        } catch (AwsServiceException e) {
            if (StreamClient.classify(e).code() != ErrorCode.OPTION) {
                throw e;
            }
            return MIN_RETENTION; // reading does not require this permission
        }
    }

    /** What begins at the present does so at one moment for all shards, and after a failure still at that. */
    private void discover(KinesisClient client, ShardPositions positions, long nowMillis, FeedOutput output)
            throws InterruptedException {
        shards = list(client);
        long beginMillis = positions.isEmpty() ? Math.min(reading.beginMillis(), nowMillis) : 0;
        if (shards.stream()
                .anyMatch(shard -> positions.isReplaced(
                        shard, listed -> new ShardReader(client, stream, reading, listed).takesRecords()))) {
            output.reportGap(stream.server()
                    + " was deleted and created again, so any unread records of the old stream are lost");
            positions.clear();
            readers.clear();
        }
        positions.update(shards, beginMillis, nowMillis);
    }

    private List<Shard> list(KinesisClient client) {
        List<Shard> found = new ArrayList<>();
        String token = null;
        do {
            String next = token;
            ListShardsResponse response = client.listShards(request -> {
                if (next != null) {
                    request.nextToken(next); // says which stream, too
                } else if (stream.arn() != null) {
                    request.streamARN(stream.arn());
                } else {
                    request.streamName(stream.name());
                }
            });
            found.addAll(response.shards());
            token = response.nextToken();
        } while (token != null);
        return found;
    }

    private static List<ShardReader.Answer> answers(
            List<ShardReader> due, ShardPositions positions, ExecutorService threads) throws Exception {
        List<Future<ShardReader.Answer>> asked = new ArrayList<>();
        for (ShardReader reader : due) {
            asked.add(threads.submit(() -> reader.read(positions)));
        }
        List<ShardReader.Answer> answers = new ArrayList<>();
        for (Future<ShardReader.Answer> answer : asked) {
            answers.add(Futures.get(answer));
        }
        return answers;
    }

    /** Returns whether a shard has ended. */
    private static boolean copy(
            List<ShardReader> due,
            ExecutorService threads,
            ShardPositions positions,
            ResentParts resent,
            PartitionMerger merger)
            throws Exception {
        boolean someEnded = false;
        long bytes = 0;
        for (int from = 0; from < due.size(); from += THREADS) {
            int to = Math.min(due.size(), from + THREADS);
            for (ShardReader.Answer answer : answers(due.subList(from, to), positions, threads)) {
                add(answer, positions, resent, merger);
                someEnded |= answer.hasEnded();
                bytes += answer.records().stream()
                        .mapToLong(record -> record.data().asByteBuffer().remaining())
                        .sum();
            }
            if (bytes >= BYTES_AT_ONCE || to == due.size()) {
                var unused = merger.write(positions.text());
                bytes = 0;
            }
        }
        return someEnded;
    }

    private static void add(
            ShardReader.Answer answer, ShardPositions positions, ResentParts resent, PartitionMerger merger) {
        String shard = answer.shard().shardId();
        ShardRecords.events(answer.shard(), answer.records(), resent).forEach(event -> merger.add(shard, event));
        if (!answer.records().isEmpty()) {
            positions.read(
                    shard, answer.records().get(answer.records().size() - 1).sequenceNumber());
        }
        if (answer.behindMillis() >= 0) {
            positions.readUntil(shard, System.currentTimeMillis() - answer.behindMillis());
        }
        if (answer.hasEnded()) {
            positions.end(shard); // watermarks wait for its children instead
        } else if (answer.behindMillis() == 0) {
            merger.caughtUp(shard);
        }
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public void close() {}
}
