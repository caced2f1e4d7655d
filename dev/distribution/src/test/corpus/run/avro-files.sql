-- expect: Inari is 92 deep
CREATE TABLE lakes (lake STRING, depth INT) WITH ('connector' = 'filesystem', 'path' = '${OUTPUT}/avro', 'format' = 'avro');
INSERT INTO lakes VALUES ('Inari', 92);
SELECT PRINTF('%s is %d deep', lake, depth) AS line FROM lakes;
