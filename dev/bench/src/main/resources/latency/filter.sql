-- A filter. No lingering is the native engine's default; Flink would hold every event back for Kafka's 5 ms.

CREATE TABLE kept (
  id BIGINT,
  amount BIGINT,
  sent_nanos BIGINT,
  note STRING
) WITH (
  'connector' = 'kafka',
  'topic' = '${TO}',
  'properties.bootstrap.servers' = '${BOOTSTRAP_SERVERS}',
  'properties.linger.ms' = '0',
  'sink.delivery-guarantee' = '${GUARANTEE}',
  'sink.transactional-id-prefix' = 'latency',
  'format' = 'json'
);

INSERT INTO kept SELECT id, amount, sent_nanos, note FROM sent WHERE amount >= 100;
