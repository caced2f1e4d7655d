-- The planner's rule for temporal joins uses a class from the jar of Flink's shaded ZooKeeper.
-- expect: sale 1 costs 100
-- expect: sale 2 costs 50
-- expect: sale 3 costs 120
CREATE TABLE prices (product INT, cents INT, since TIMESTAMP(3), WATERMARK FOR since AS since, PRIMARY KEY (product) NOT ENFORCED)
  WITH ('connector' = 'filesystem', 'path' = '${DATA}/prices.csv', 'format' = 'csv');
CREATE TABLE sales (id INT, product INT, sold TIMESTAMP(3), WATERMARK FOR sold AS sold)
  WITH ('connector' = 'filesystem', 'path' = '${DATA}/sales.csv', 'format' = 'csv');
SELECT PRINTF('sale %d costs %d', s.id, p.cents) AS line
FROM sales AS s JOIN prices FOR SYSTEM_TIME AS OF s.sold AS p ON p.product = s.product;
