-- Patterns, windows, JSON functions and the print sink, each of which loads classes that plain queries do not.
-- expect: 1 rose to 120
-- expect: {"sales":2}
CREATE TABLE prices (product INT, cents INT, since TIMESTAMP(3), WATERMARK FOR since AS since - INTERVAL '1' DAY)
  WITH ('connector' = 'filesystem', 'path' = '${DATA}/prices.csv', 'format' = 'csv');
CREATE TABLE printed (line STRING) WITH ('connector' = 'print');
INSERT INTO printed
SELECT PRINTF('%d rose to %d', product, cents) FROM prices MATCH_RECOGNIZE (
  PARTITION BY product ORDER BY since MEASURES b.cents AS cents PATTERN (a b) DEFINE b AS b.cents > a.cents)
UNION ALL
SELECT JSON_OBJECT('sales' VALUE n) FROM (
  SELECT COUNT(*) AS n FROM TUMBLE(TABLE prices, DESCRIPTOR(since), INTERVAL '1' DAY) GROUP BY window_start, window_end);
