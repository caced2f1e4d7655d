-- Only the classes of Flink are taken from its jar with the Avro formats; the libraries in that jar come from the package.
-- expect: 漢字 is 85 deep
CREATE TABLE lakes (lake STRING, depth INT) WITH (
  'connector' = 'kafka', 'topic' = 'lakes', 'properties.bootstrap.servers' = '${BROKER}',
  'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',
  'format' = 'avro-confluent', 'avro-confluent.url' = '${REGISTRY}');
INSERT INTO lakes VALUES ('漢字', 85);
SELECT PRINTF('%s is %d deep', lake, depth) AS line FROM lakes;
