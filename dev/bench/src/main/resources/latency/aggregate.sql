-- A filter and an aggregate with 10,000 keys: each event changes the row of its key.

CREATE TABLE totals (
  account BIGINT,
  events BIGINT,
  amount BIGINT,
  sent_nanos BIGINT,
  PRIMARY KEY (account) NOT ENFORCED
) WITH (
  'connector' = 'upsert-kafka',
  'topic' = '${TO}',
  'properties.bootstrap.servers' = '${BOOTSTRAP_SERVERS}',
  'properties.linger.ms' = '0',
  'sink.delivery-guarantee' = '${GUARANTEE}',
  'sink.transactional-id-prefix' = 'latency',
  'key.format' = 'json',
  'value.format' = 'json'
);

INSERT INTO totals
SELECT MOD(id, 10000), COUNT(*), SUM(amount), MAX(sent_nanos) FROM sent WHERE amount >= 100 GROUP BY MOD(id, 10000);
