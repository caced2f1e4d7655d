-- Sales of shops whose tills are of different age. Each event names the schema that it was written with, so a new column is
-- there when new tills write it, and null in what the others write: nothing stops, nobody waits for anybody.

CREATE TABLE sales (
  id bigint,
  country text,
  amount numeric(10, 2),
  voucher text
) WITH (connector = 'kafka', format = 'avro-confluent', avro-confluent.url = '${REGISTRY}');

CREATE MATERIALIZED VIEW revenue AS
SELECT country, sum(amount) AS revenue, count(voucher) AS vouchers FROM sales GROUP BY country;
