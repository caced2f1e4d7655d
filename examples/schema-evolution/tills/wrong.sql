-- One that counts in floating point. The registry refuses it: nobody could add its sales to the others.

CREATE TABLE sales (id bigint, country text, amount float8)
WITH (connector = 'kafka', format = 'avro-confluent', avro-confluent.url = '${REGISTRY}');

INSERT INTO sales VALUES
  (5, 'Norway', 1.1);
