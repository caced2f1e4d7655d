CREATE TABLE visits (page STRING, `at` TIMESTAMP_LTZ(3)) WITH ('connector' = 'datagen');
CREATE TABLE hourly (page STRING, visits BIGINT) WITH ('connector' = 'print');
INSERT INTO hourly
SELECT page, COUNT(*)
FROM TUMBLE(TABLE visits, DESCRIPTOR(`at`), INTERVAL '1' HOUR)
GROUP BY page, window_start, window_end;
