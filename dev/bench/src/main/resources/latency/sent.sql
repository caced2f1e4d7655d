-- Where the events of the latency benchmark come from.

CREATE TABLE sent (
  id BIGINT,
  amount BIGINT,
  sent_nanos BIGINT,
  note STRING
) WITH (
  'connector' = 'kafka',
  'topic' = '${FROM}',
  'properties.bootstrap.servers' = '${BOOTSTRAP_SERVERS}',
  'scan.startup.mode' = 'earliest-offset',
  'format' = 'json'
);
