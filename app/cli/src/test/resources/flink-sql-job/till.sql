SET 'execution.checkpointing.interval' = '1 s';
CREATE TABLE sales (cents INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE TABLE takings AS SELECT SUM(cents) AS cents FROM sales;
