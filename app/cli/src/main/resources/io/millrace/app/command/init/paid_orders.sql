-- The first layer cleans the events.
CREATE MATERIALIZED VIEW paid_orders AS
SELECT id, UPPER(country) AS country, amount
FROM orders
WHERE status = 'paid';
