CREATE MATERIALIZED VIEW last_orders AS
SELECT DISTINCT ON (customer) lower(email) AS customer, id, to_char(timestamp, 'FMDD Mon YYYY') AS ordered_on
FROM checkouts
ORDER BY customer, timestamp DESC, id DESC;
