-- Where events come from. Every table of a project is known by its name in all other files.
CREATE TABLE orders (
  id      bigint NOT NULL,
  country text,
  amount  numeric(10, 2),
  status  text
) WITH (connector = 'kafka');
