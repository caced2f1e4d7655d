CREATE TABLE t (id BIGINT, name STRING) WITH (
  'connector' = 'filesystem', 'path' = '/tmp/x'
);
INSERT INTO printed
SELECT id, name FROM t;
