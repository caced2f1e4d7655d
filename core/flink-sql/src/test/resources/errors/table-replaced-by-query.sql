CREATE OR REPLACE TABLE t WITH ('connector' = 'print') AS SELECT id FROM orders;
