-- The views of `millrace bench database`.

CREATE VIEW status_totals AS
SELECT status, count(*) AS n, sum(total) AS total FROM orders GROUP BY status;

CREATE VIEW order_list AS
SELECT o.id, o.number, o.customer_id, c.name, o.status, o.total, o.placed_at, o.shipping ->> 'city' AS city
FROM orders o JOIN customers c ON c.id = o.customer_id;

CREATE VIEW customer_summary AS
SELECT c.id, c.name, c.email, count(o.id) AS orders, coalesce(sum(o.total), 0) AS spent, max(o.placed_at) AS last_order
FROM customers c LEFT JOIN orders o ON o.customer_id = c.id GROUP BY c.id;

CREATE VIEW order_documents AS
SELECT i.order_id, jsonb_agg(jsonb_build_object('product', p.name, 'quantity', i.quantity, 'price', i.price) ORDER BY i.id) AS lines
FROM items i JOIN products p ON p.id = i.product_id GROUP BY i.order_id;

CREATE VIEW country_sales AS
SELECT n.name, p.category, sum(i.quantity * i.price) AS revenue
FROM items i JOIN orders o ON o.id = i.order_id JOIN customers c ON c.id = o.customer_id JOIN products p ON p.id = i.product_id
JOIN countries n ON n.id = c.country_id GROUP BY n.name, p.category;

CREATE VIEW customer_ranks AS
SELECT id, spent, rank() OVER (ORDER BY spent DESC) AS place FROM customer_summary;

CREATE VIEW running_revenue AS
SELECT placed_at::date AS day, sum(sum(total)) OVER (ORDER BY placed_at::date) AS so_far FROM orders GROUP BY placed_at::date;

CREATE VIEW top_products AS
SELECT * FROM (SELECT p.category, p.id, sum(i.quantity) AS units,
  row_number() OVER (PARTITION BY p.category ORDER BY sum(i.quantity) DESC, p.id) AS place
FROM items i JOIN products p ON p.id = i.product_id GROUP BY p.category, p.id) ranked WHERE place <= 3;

CREATE VIEW monthly_buyers AS
SELECT date_trunc('month', placed_at) AS month, count(DISTINCT customer_id) AS buyers FROM orders GROUP BY 1;

CREATE VIEW campaign_revenue AS
SELECT k.id, count(*) AS n, sum(o.total) AS total
FROM campaigns k JOIN orders o ON o.placed_at >= k.starts_at AND o.placed_at < k.ends_at GROUP BY k.id;

CREATE VIEW product_shares AS
SELECT product_id, round(100 * sum(quantity * price) / sum(sum(quantity * price)) OVER (), 3) AS percent
FROM items GROUP BY product_id;

CREATE VIEW large_orders AS
SELECT id, total FROM orders WHERE total > 8 * (SELECT avg(total) FROM orders);
