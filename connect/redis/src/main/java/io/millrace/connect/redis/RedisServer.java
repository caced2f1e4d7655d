package io.millrace.connect.redis;

import io.millrace.base.Causes;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.ScanIteration;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.Pool;

/** Connects to the server of a table, or to its cluster, when it is first asked. For all threads. */
final class RedisServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisServer.class);

    private static final Pattern FLUSHES = Pattern.compile("cmdstat_(flushall|flushdb|swapdb):calls=[1-9]\\d*");

    private final RedisOptions options;
    private @Nullable UnifiedJedis client;

    RedisServer(RedisOptions options) {
        this.options = options;
    }

    RedisOptions options() {
        return options;
    }

    /** Before a pipeline runs: not for long, since somebody may wait who has mistyped the address. */
    Patience atStart() {
        Duration limit = options.patience();
        String host = options.nodes().iterator().next().getHost();
        return patience(limit == null ? Patience.atStart(host) : limit);
    }

    /** While it runs: as long as it takes, unless the table says how long. */
    Patience whileRunning() {
        return patience(options.patience());
    }

    private Patience patience(@Nullable Duration limit) {
        return new Patience(options.server(), options.table(), limit, RedisOptions.PATIENCE.key());
    }

    /**
     * Sends many commands at once.
     *
     * @param commands hands them over, and gives what reads the answers when they are there
     * @throws JedisException if the server is away or refuses all
     */
    <T> T ask(Function<AbstractPipeline, Answers<T>> commands) {
        UnifiedJedis used = client();
        try (AbstractPipeline pipeline = used.pipelined()) {
            Answers<T> answers = commands.apply(pipeline);
            pipeline.sync();
            return answers.read();
        } catch (IllegalStateException e) { // of a cluster, a node has not answered
            disconnect(used);
            throw new JedisException("a node does not answer", e);
        } catch (JedisException e) {
            disconnect(used);
            throw e;
        }
    }

    /** Reads answers that have come. */
    @FunctionalInterface
    interface Answers<T> {
        T read();
    }

    /** Waits until the server can be asked, or is forbidden. */
    void look() throws InterruptedException {
        Patience patience = atStart();
        while (true) {
            try {
                boolean unused = ask(pipeline -> pipeline.exists("millrace")::get);
                patience.answered();
                return;
            } catch (JedisException e) {
                if (text(e).startsWith("NOPERM")) {
                    patience.answered();
                    return; // the login is good; the user need not have rights beyond the table's keys
                }
                pause(patience, e);
            }
        }
    }

    /** For each server, an id that changes with each start, and one that changes with each flush. Those that do not answer, or do not allow INFO, are left out. */
    Map<String, String> identities() {
        Map<String, String> ids = new TreeMap<>();
        Map<String, Pool<Connection>> pools = new TreeMap<>();
        try {
            UnifiedJedis used = client();
            if (used instanceof RedisClusterClient cluster) {
                cluster.getClusterNodes().forEach((node, pool) -> pools.put("Redis at " + node, pool));
            } else {
                pools.put(options.server(), ((RedisClient) used).getPool());
            }
        } catch (JedisException e) {
            LOG.debug("{} does not answer.", options.server(), e);
        }
        pools.forEach((name, pool) -> {
            try (Jedis node = new Jedis(pool.getResource())) {
                node.info("server")
                        .lines()
                        .filter(line -> line.startsWith("run_id:"))
                        .forEach(id -> ids.put(name, id));
                ids.put(
                        "a database of " + name,
                        FLUSHES.matcher(node.info("commandstats"))
                                .results()
                                .map(MatchResult::group)
                                .sorted()
                                .collect(Collectors.joining(" ")));
            } catch (JedisException e) {
                LOG.debug("{} does not give its run_id.", name, e);
            }
        });
        return ids;
    }

    /** Goes through the keys of all nodes; a key can come twice. */
    ScanIteration scan(String glob, int atOnce) {
        return client().scanIteration(atOnce, glob);
    }

    /** Waits after a failure that waiting mends. Any other is thrown, for people. */
    void pause(Patience patience, JedisException failure) throws InterruptedException {
        if (RedisErrors.of(failure).fault() != Fault.RETRY) {
            throw refusal(failure);
        }
        patience.noAnswer(new JedisException(text(failure)));
    }

    /** That nothing can be read or written. */
    MillraceException refusal(JedisException failure) {
        return RedisErrors.of(failure)
                .failure(options.server() + " refuses: " + text(failure), failure)
                .with("table", options.table());
    }

    /** The client wraps what went wrong, and says no more than that it did. */
    private static String text(Throwable failure) {
        Throwable cause = Causes.root(failure);
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    private synchronized UnifiedJedis client() {
        UnifiedJedis open = client;
        if (open == null) {
            open = connect();
            client = open;
        }
        return open;
    }

    private UnifiedJedis connect() {
        int timeoutMillis = Math.toIntExact(options.timeout().toMillis());
        DefaultJedisClientConfig.Builder builder = DefaultJedisClientConfig.builder()
                .connectionTimeoutMillis(timeoutMillis)
                .socketTimeoutMillis(timeoutMillis)
                .user(options.username())
                .password(options.password())
                .database(options.database())
                .clientName("millrace");
        if (options.isEncrypted()) {
            builder.sslOptions(SslOptions.defaults());
        }
        DefaultJedisClientConfig config = builder.build();
        return options.isCluster()
                ? RedisClusterClient.builder()
                        .nodes(options.nodes())
                        .clientConfig(config)
                        .build()
                : RedisClient.builder()
                        .hostAndPort(options.nodes().iterator().next())
                        .clientConfig(config)
                        .build();
    }

    /** Names may mean other machines by now, and a cluster may have other nodes. */
    private synchronized void disconnect(UnifiedJedis used) {
        if (client == used) { // else another thread has done it
            client = null;
            used.close();
        }
    }

    /** What is asked after that connects anew. */
    @Override
    public synchronized void close() {
        if (client != null) {
            disconnect(client);
        }
    }
}
