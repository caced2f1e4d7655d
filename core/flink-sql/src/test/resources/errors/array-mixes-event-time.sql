CREATE TABLE trips (began TIMESTAMP(3) NOT NULL, due TIMESTAMP(3), WATERMARK FOR began AS began) WITH ('connector' = 'datagen');
CREATE TABLE spans WITH ('connector' = 'print') AS
SELECT span[1] AS since FROM (SELECT ARRAY[began, due] AS span FROM trips) GROUP BY span;
