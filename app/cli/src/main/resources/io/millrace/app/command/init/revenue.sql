-- The second layer reads the first. Millrace keeps both up to date and serves them.
CREATE MATERIALIZED VIEW revenue AS
SELECT country, COUNT(*) AS orders, SUM(amount) AS revenue
FROM paid_orders
GROUP BY country;
