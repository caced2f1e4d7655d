-- A till that knows no vouchers.

CREATE TABLE sales (id bigint, country text, amount numeric(10, 2))
WITH (connector = 'kafka', format = 'avro-confluent', avro-confluent.url = '${REGISTRY}');

INSERT INTO sales VALUES
  (1, 'Norway', 8.00),
  (2, 'Finland', 12.50);
