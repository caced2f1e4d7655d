CREATE TABLE notes (id INT NOT NULL, g STRING, n INT, b BOOLEAN, m BIGINT, p DECIMAL(10, 2))
WITH ('connector' = 'kafka', 'topic' = 'notes', 'properties.bootstrap.servers' = 'localhost:1', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE TABLE events (id INT NOT NULL, g STRING, n INT, x DOUBLE, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND)
WITH ('connector' = 'kafka', 'topic' = 'events', 'properties.bootstrap.servers' = 'localhost:1', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE TABLE items (id INT, g STRING, n INT, p DECIMAL(10, 2), b BOOLEAN, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'served');
CREATE TABLE rates (id INT, n INT, g STRING, ts TIMESTAMP(3), WATERMARK FOR ts AS ts, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'upsert-kafka', 'topic' = 'rates', 'properties.bootstrap.servers' = 'localhost:1', 'key.format' = 'json', 'value.format' = 'json');
CREATE TABLE accounts (id INT, g STRING, n INT, x DOUBLE, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'kafka', 'topic' = 'accounts', 'properties.bootstrap.servers' = 'localhost:1', 'scan.startup.mode' = 'earliest-offset', 'format' = 'debezium-json');
CREATE TABLE stamps (id INT, n INT, PRIMARY KEY (id) NOT ENFORCED)
WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://localhost:1/shop', 'table-name' = 'stamps', 'username' = 'shop', 'password' = 'first');
