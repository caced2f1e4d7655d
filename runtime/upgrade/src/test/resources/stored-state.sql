-- Every kind of state that a pipeline keeps. The tables are in memory in StoredStateTest, whatever connector they name.
CREATE TABLE orders (id BIGINT, shop STRING, amount INT, price DECIMAL(10, 2), `at` TIMESTAMP(3),
  WATERMARK FOR `at` AS `at` - INTERVAL '1' MINUTE)
WITH ('connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = 'localhost:9092', 'format' = 'json');
CREATE TABLE rates (shop STRING, rate INT, since TIMESTAMP(3), WATERMARK FOR since AS since)
WITH ('connector' = 'kafka', 'topic' = 'rates', 'properties.bootstrap.servers' = 'localhost:9092', 'format' = 'json');

CREATE VIEW newest_rates AS
SELECT shop, rate, since
FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY since DESC) AS place FROM rates)
WHERE place = 1;

CREATE TABLE totals (shop STRING, orders BIGINT, amount INT, cheapest DECIMAL(10, 2), dearest DECIMAL(10, 2), amounts BIGINT,
  PRIMARY KEY (shop) NOT ENFORCED) WITH ('connector' = 'blackhole');
CREATE TABLE hours (shop STRING, `hour` TIMESTAMP(3), amount INT) WITH ('connector' = 'blackhole');
CREATE TABLE hops (`end` TIMESTAMP(3), orders BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE sessions (shop STRING, `start` TIMESTAMP(3), orders BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE best (shop STRING, place BIGINT, id BIGINT, PRIMARY KEY (shop, place) NOT ENFORCED) WITH ('connector' = 'blackhole');
CREATE TABLE newest (shop STRING, id BIGINT, PRIMARY KEY (shop) NOT ENFORCED) WITH ('connector' = 'blackhole');
CREATE TABLE joined (id BIGINT, rate INT) WITH ('connector' = 'blackhole');
CREATE TABLE unmatched (id BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE near (id BIGINT, rate INT) WITH ('connector' = 'blackhole');
CREATE TABLE as_of (id BIGINT, rate INT) WITH ('connector' = 'blackhole');
CREATE TABLE running_sums (id BIGINT, amount INT, before INT) WITH ('connector' = 'blackhole');
CREATE TABLE best_of_hour (`hour` TIMESTAMP(3), place BIGINT, id BIGINT) WITH ('connector' = 'blackhole');

BEGIN STATEMENT SET;
INSERT INTO totals SELECT shop, COUNT(*), SUM(amount), MIN(price), MAX(price), COUNT(DISTINCT amount) FROM orders GROUP BY shop;
INSERT INTO hours
  SELECT shop, window_start, SUM(amount) FROM TUMBLE(TABLE orders, DESCRIPTOR(`at`), INTERVAL '1' HOUR)
  GROUP BY shop, window_start, window_end;
INSERT INTO hops
  SELECT window_end, COUNT(*) FROM HOP(TABLE orders, DESCRIPTOR(`at`), INTERVAL '20' MINUTE, INTERVAL '1' HOUR)
  GROUP BY window_start, window_end;
INSERT INTO sessions
  SELECT shop, window_start, COUNT(*)
  FROM SESSION(TABLE orders PARTITION BY shop, DESCRIPTOR(`at`), INTERVAL '3' MINUTE)
  GROUP BY shop, window_start, window_end;
INSERT INTO best
  SELECT shop, place, id
  FROM (SELECT shop, id, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY price DESC, id) AS place FROM orders)
  WHERE place <= 3;
INSERT INTO newest
  SELECT shop, id FROM (SELECT shop, id, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY `at` DESC) AS place FROM orders)
  WHERE place = 1;
INSERT INTO joined SELECT id, rate FROM orders JOIN rates ON orders.shop = rates.shop AND MOD(id, 10) = MOD(rate, 10);
INSERT INTO unmatched SELECT id FROM orders WHERE NOT EXISTS (SELECT 1 FROM rates WHERE rates.rate = id);
INSERT INTO near
  SELECT id, rate FROM orders JOIN rates ON orders.shop = rates.shop AND `at` BETWEEN since AND since + INTERVAL '10' MINUTE;
INSERT INTO as_of
  SELECT id, rate FROM orders LEFT JOIN newest_rates FOR SYSTEM_TIME AS OF orders.`at` ON orders.shop = newest_rates.shop;
INSERT INTO running_sums
  SELECT id, SUM(amount) OVER w, LAG(amount) OVER w FROM orders WINDOW w AS (PARTITION BY shop ORDER BY `at`);
INSERT INTO best_of_hour
  SELECT window_start, place, id
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY price DESC, id) AS place
        FROM TUMBLE(TABLE orders, DESCRIPTOR(`at`), INTERVAL '1' HOUR))
  WHERE place <= 2;
END;
