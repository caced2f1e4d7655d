CREATE SERVER opened WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset');
CREATE SERVER closed WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json',
                           'scan.startup.mode' = 'group-offsets', 'properties.auto.offset.reset' = 'earliest');

CREATE TABLE orders (id bigint NOT NULL, country text, amount numeric(10, 2), status text) WITH ('server' = 'opened', 'topic' = 'orders');
CREATE TABLE refunds (country text, amount int) WITH ('server' = 'closed', 'topic' = 'refunds', 'properties.group.id' = 'refunds');
CREATE TABLE tips (country text, amount int) WITH ('server' = 'closed', 'topic' = 'tips', 'properties.group.id' = 'tips');
