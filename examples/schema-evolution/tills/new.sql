-- A newer one, with other columns in another order.

CREATE TABLE sales (country text, voucher text, amount numeric(10, 2), id bigint)
WITH (connector = 'kafka', format = 'avro-confluent', avro-confluent.url = '${REGISTRY}');

INSERT INTO sales VALUES
  ('Norway', 'SUMMER', 5.00, 3),
  ('Finland', NULL, 3.25, 4);
