-- Orders live in PostgreSQL, clicks come through Kafka. Whoever helps customers on the phone searches both in one index, and sees an order
-- as it is now, with how often its customer had looked at the product.

CREATE TABLE orders (
  id bigint,
  customer text,
  product text,
  amount numeric(10, 2),
  status text,
  ordered_at timestamp(3),
  PRIMARY KEY (id)
) WITH (
  connector = 'postgres-cdc',
  hostname = '${DB_HOST:-localhost}',
  port = '${DB_PORT:-5432}',
  username = '${DB_USER:-postgres}',
  password = '${DB_PASSWORD:-postgres}',
  database-name = '${DB_NAME:-postgres}',
  table-name = 'orders'
);

CREATE TABLE clicks (
  customer text,
  product text,
  clicked_at timestamp(3)
) WITH (connector = 'kafka');

CREATE TABLE found_orders (
  id bigint,
  customer text,
  product text,
  amount numeric(10, 2),
  status text,
  ordered_at timestamp(3),
  clicks bigint,
  last_click timestamp(3),
  PRIMARY KEY (id)
) WITH (
  connector = 'opensearch',
  hosts = '${SEARCH:-http://localhost:9200}',
  index = 'orders'
);

INSERT INTO found_orders
SELECT o.id, o.customer, o.product, o.amount, o.status, o.ordered_at, coalesce(c.clicks, 0), c.last_click
FROM orders AS o
LEFT JOIN (
  SELECT customer, product, count(*) AS clicks, max(clicked_at) AS last_click FROM clicks GROUP BY customer, product
) AS c ON c.customer = o.customer AND c.product = o.product
-- An order that gets another customer comes out of the join twice for a moment: as it was, and as it is.
ON CONFLICT DO DEDUPLICATE;
