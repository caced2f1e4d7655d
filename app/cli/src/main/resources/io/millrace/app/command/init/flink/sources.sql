-- Where events come from. Every table of a project is known by its name in all other files.
CREATE TABLE orders (
  id      BIGINT NOT NULL,
  country STRING,
  amount  DECIMAL(10, 2),
  status  STRING
) WITH ('connector' = 'kafka');
