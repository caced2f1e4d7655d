package io.millrace.connect.redis;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.LookupCaches;
import io.millrace.connect.ReadBack;
import io.millrace.connect.TableOptions;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.formats.json.JsonFormatOptions;
import org.apache.flink.table.connector.source.lookup.cache.LookupCache;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** {@code 'connector' = 'redis'}: a row is the value of one key. */
public final class RedisConnector implements Connector {
    /** Others read them, too: {@code 100.00}, not {@code 1E+2}. */
    private static final Map<String, String> JSON =
            Map.of("json." + JsonFormatOptions.ENCODE_DECIMAL_AS_PLAIN_NUMBER.key(), "true");

    @Override
    public String identifier() {
        return "redis";
    }

    @Override
    public Contract contract() {
        return Contract.KEYED_SINK
                .limiting(
                        Clause.LOST_ROWS,
                        "Evicted and deleted keys are not noticed, nor is any loss with a `ttl` or without the permission for `INFO`.")
                .limiting(
                        Clause.READ_BACK,
                        table -> readBack(table) == null,
                        "Tables with a `ttl` or of type `string` are not read back.");
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return true;
    }

    @Override
    public boolean isOnlyLookedUp() {
        return true;
    }

    @Override
    public Lookups createLookups(LookupRequest request) {
        TableOptions options = new TableOptions(request.table().withDefaults(JSON));
        RedisOptions read = RedisOptions.read(options);
        RedisKey key = RedisKey.read(options);
        ValueForm form = ValueForm.read(options, key);
        LookupCache cache = LookupCaches.read(options);
        options.allow(List.of(RedisOptions.TTL, FactoryUtil.SINK_PARALLELISM));
        ValueDecoder decoder = new ValueDecoder(options, form, key, request);
        options.checkAllRead();
        return new Lookups(() -> new RedisLookupTable(new RedisServer(read), key, decoder), cache);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table().withDefaults(JSON));
        RedisOptions read = RedisOptions.read(options);
        RedisKey key = RedisKey.read(options);
        key.checkIsPrimary(options);
        ValueForm form = ValueForm.read(options, key);
        options.allow(LookupCaches.OPTIONS);
        int maxWriters = options.maxWriters();
        ValueEncoders encoders = ValueEncoders.read(options, form, key, request.consumedType());
        Long ttlMillis = RedisOptions.ttlMillis(options);
        options.checkAllRead();
        return new RedisSink(read, key, encoders, ttlMillis, maxWriters);
    }

    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);
    }

    /** Not if rows expire, or if values lack the columns of the key. */
    @Override
    public @Nullable TableDefinition readBack(TableDefinition table) {
        TableOptions options = new TableOptions(table);
        return RedisOptions.ttlMillis(options) == null
                        && ValueForm.read(options, RedisKey.read(options)) != ValueForm.STRING
                ? table
                : null;
    }

    @Override
    public Source createReadBack(SourceRequest request) {
        TableOptions options = new TableOptions(request.table().withDefaults(JSON));
        RedisKey key = RedisKey.read(options);
        LookupRequest all = new LookupRequest(request.table(), request.producedType(), List.of());
        return new ReadBack(new RedisScan(
                RedisOptions.read(options),
                key,
                new ValueDecoder(options, ValueForm.read(options, key), RedisKey.NONE, all)));
    }
}
