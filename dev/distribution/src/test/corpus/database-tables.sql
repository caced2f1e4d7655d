-- The tables of the conformance tests' database cases (InputTables), with connectors that a package has.
CREATE TABLE items (id INT, g STRING, n INT, p DECIMAL(10, 2), b BOOLEAN, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'upsert-kafka', 'topic' = 'items', 'properties.bootstrap.servers' = '${BROKER}',
    'key.format' = 'json', 'value.format' = 'json');
CREATE TABLE stock (id INT, shelf STRING, n INT, m BIGINT, PRIMARY KEY (id, shelf) NOT ENFORCED)
  WITH ('connector' = 'upsert-kafka', 'topic' = 'stock', 'properties.bootstrap.servers' = '${BROKER}',
    'key.format' = 'json', 'value.format' = 'json');
CREATE TABLE accounts (id INT, g STRING, n INT, x DOUBLE, d TIMESTAMP(3), PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'kafka', 'topic' = 'accounts', 'properties.bootstrap.servers' = '${BROKER}',
    'scan.startup.mode' = 'earliest-offset', 'format' = 'debezium-json');
CREATE TABLE lines (n INT, g STRING, m BIGINT, p DECIMAL(10, 2))
  WITH ('connector' = 'kafka', 'topic' = 'lines', 'properties.bootstrap.servers' = '${BROKER}',
    'scan.startup.mode' = 'earliest-offset', 'properties.millrace.exact-changes' = 'true', 'format' = 'debezium-json');
CREATE TABLE events (ts TIMESTAMP(3) NOT NULL, id INT NOT NULL, g STRING, n INT, x DOUBLE, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
  WITH ('connector' = 'kafka', 'topic' = 'events', 'properties.bootstrap.servers' = '${BROKER}',
    'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE TABLE notes (id INT NOT NULL, g STRING, n INT, b BOOLEAN)
  WITH ('connector' = 'kafka', 'topic' = 'notes', 'properties.bootstrap.servers' = '${BROKER}',
    'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE TABLE rates (id INT, ts TIMESTAMP(3) NOT NULL, n INT, g STRING, PRIMARY KEY (id) NOT ENFORCED, WATERMARK FOR ts AS ts)
  WITH ('connector' = 'upsert-kafka', 'topic' = 'rates', 'properties.bootstrap.servers' = '${BROKER}',
    'key.format' = 'json', 'value.format' = 'json');
