-- Parquet is shipped without Hadoop and without some of its codecs' libraries.
-- expect: Inari is 92 deep
CREATE TABLE lakes (lake STRING, depth INT) WITH ('connector' = 'filesystem', 'path' = '${OUTPUT}/parquet', 'format' = 'parquet');
INSERT INTO lakes VALUES ('Inari', 92);
SELECT PRINTF('%s is %d deep', lake, depth) AS line FROM lakes;
