-- Where events come from. Every table of a project is known by its name in all other files.
CREATE TABLE orders (
  id      BIGINT NOT NULL,
  country STRING,
  amount  DECIMAL(10, 2),
  status  STRING
) WITH (
  'connector' = 'kafka',
  'topic' = 'orders',
  'properties.bootstrap.servers' = '${BROKER}',
  'scan.startup.mode' = 'earliest-offset',
  'format' = 'json'
);
