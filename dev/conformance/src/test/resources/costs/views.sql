-- The views of CostOracle, besides the shop's and TPC-H; CostTables has the tables. {size} stands for their number of rows.
-- "named": millrace check has to name an operator, and otherwise must not. "spills": it also runs with all state on disk.

-- Joins
CREATE VIEW by_country AS SELECT n.name, count(*) FROM customers c JOIN countries n ON n.id = c.country_id GROUP BY n.name;
CREATE VIEW by_category AS SELECT p.category, sum(i.price) FROM items i JOIN products p ON p.id = i.product_id GROUP BY 1; -- spills
CREATE VIEW full_join AS SELECT c.name, o.number FROM customers c FULL JOIN orders o ON o.customer_id = c.id;
CREATE VIEW has_orders AS SELECT c.id FROM customers c WHERE EXISTS (SELECT FROM orders o WHERE o.customer_id = c.id);
CREATE VIEW has_no_orders AS SELECT c.id FROM customers c WHERE c.id NOT IN (SELECT customer_id FROM orders);
CREATE VIEW shares_status AS SELECT o.id FROM orders o WHERE o.status IN (SELECT status FROM orders WHERE total > 100);
CREATE VIEW above_own_average AS SELECT o.id FROM orders o WHERE o.total > 3 * (SELECT avg(total) FROM orders i WHERE i.status = o.status);
CREATE VIEW last_order AS SELECT c.id, l.total FROM customers c, LATERAL (SELECT total FROM orders o WHERE o.customer_id = c.id ORDER BY number DESC LIMIT 1) l;
CREATE VIEW seen_again AS SELECT e.id FROM events e WHERE e.merchant IN (SELECT merchant FROM clicks) AND e.id % 10 = 0; -- named
CREATE VIEW like_join AS SELECT p.id, c.id AS customer FROM products p JOIN customers c ON p.name LIKE c.name; -- named
CREATE VIEW or_join AS SELECT p.id, c.id AS customer FROM products p JOIN customers c ON p.name = c.name OR p.name = c.email; -- named

-- Inequalities
CREATE VIEW outliers AS SELECT id FROM orders WHERE total > 3 * (SELECT avg(total) FROM orders); -- spills
CREATE VIEW above_average AS SELECT id FROM events WHERE amount > (SELECT avg(amount) * 1.9 FROM events);
CREATE VIEW above_float_average AS SELECT id FROM zones WHERE south > (SELECT avg(south) FROM zones);
CREATE VIEW near_average AS SELECT id FROM orders WHERE total BETWEEN (SELECT avg(total) FROM orders) AND 2 * (SELECT avg(total) FROM orders);
CREATE VIEW large_products AS SELECT product_id FROM items GROUP BY 1 HAVING sum(price) > 10 * (SELECT avg(price) FROM items);
CREATE VIEW largest AS SELECT id FROM orders WHERE total = (SELECT max(total) FROM orders);
CREATE VIEW relative AS SELECT id, round(total / (SELECT avg(total) FROM orders)) AS times FROM orders WHERE status = 'status 1'; -- named
CREATE VIEW in_range AS SELECT e.id, r.id AS network FROM events e JOIN ranges r ON e.amount BETWEEN r.low AND r.high; -- spills
CREATE VIEW in_network AS SELECT e.id, r.id AS network FROM events e LEFT JOIN ranges r ON e.ip BETWEEN r.first_ip AND r.last_ip;
CREATE VIEW in_codes AS SELECT e.id, r.id AS network FROM events e JOIN ranges r ON e.code BETWEEN r.first_code AND r.last_code WHERE e.id % 10 = 0; -- named
CREATE VIEW in_no_range AS SELECT e.id FROM events e WHERE NOT EXISTS (SELECT FROM ranges r WHERE e.amount >= r.low AND e.amount <= r.high);
CREATE VIEW in_band AS SELECT e.id, c.id AS click FROM events e JOIN clicks c ON c.amount BETWEEN e.amount - 10 AND e.amount + 10;
CREATE VIEW in_box AS SELECT e.id, z.id AS zone FROM events e JOIN zones z ON e.x >= z.x AND e.x < z.x + 10 AND e.y >= z.y AND e.y < z.y + 10; -- spills
CREATE VIEW in_fence AS SELECT e.id, z.id AS zone FROM events e JOIN zones z ON e.lat BETWEEN z.south AND z.north AND e.lon BETWEEN z.west AND z.east;
CREATE VIEW price_then AS SELECT e.id, p.price FROM events e ASOF LEFT JOIN prices p ON e.merchant = p.merchant AND e.ts >= p.ts;

-- Aggregates, sets and rankings
CREATE VIEW statistics AS SELECT status, min(total), max(total), stddev(total), count(DISTINCT customer_id) FROM orders GROUP BY ROLLUP (status);
CREATE VIEW quantiles AS SELECT status, percentile_cont(0.9) WITHIN GROUP (ORDER BY total), mode() WITHIN GROUP (ORDER BY total) FROM orders GROUP BY 1;
CREATE VIEW all_names AS SELECT string_agg(name, ',' ORDER BY name) FROM products; -- named
CREATE VIEW unsold AS SELECT id FROM products EXCEPT SELECT product_id FROM items;
CREATE VIEW sold AS SELECT id FROM products INTERSECT SELECT product_id FROM items;
CREATE VIEW with_duplicates AS SELECT status FROM orders UNION ALL SELECT category FROM products;
CREATE VIEW newest_orders AS SELECT DISTINCT ON (customer_id) customer_id, total FROM orders ORDER BY customer_id, placed_at DESC;
CREATE VIEW top_orders AS SELECT id, total FROM orders ORDER BY total DESC LIMIT 20;
CREATE VIEW top_of_ties AS SELECT id FROM orders ORDER BY status LIMIT 20;
CREATE VIEW neighbors AS SELECT id, lag(total) OVER (PARTITION BY status ORDER BY number) FROM orders;
CREATE VIEW moving_average AS SELECT id, avg(total) OVER (PARTITION BY status ORDER BY number ROWS 5 PRECEDING) FROM orders;
CREATE VIEW neighbors_of_ties AS SELECT id, lag(total) OVER (PARTITION BY number % 2 ORDER BY status) FROM orders;
CREATE VIEW highest_of_ties AS SELECT id, max(total) OVER (PARTITION BY number % 2 ORDER BY status ROWS UNBOUNDED PRECEDING) FROM orders;
CREATE VIEW nth_order AS SELECT id, row_number() OVER (PARTITION BY customer_id ORDER BY number) FROM orders;
CREATE VIEW levels AS WITH RECURSIVE chain (id, level) AS (SELECT id, 0 FROM staff WHERE id = 0 UNION ALL SELECT s.id, level + 1 FROM staff s JOIN chain c ON s.boss = c.id) SELECT * FROM chain;

-- Event time
CREATE VIEW velocity AS SELECT id, sum(amount) OVER w, max(amount) OVER w, count(DISTINCT card) OVER w FROM events WINDOW w AS (PARTITION BY merchant ORDER BY ts RANGE interval '{size} seconds' PRECEDING);
CREATE VIEW tumbling AS SELECT window_end, count(DISTINCT card) FROM TUMBLE(events, ts, interval '10 seconds') GROUP BY window_start, window_end;
CREATE VIEW hopping_sums AS SELECT window_end, count(*), sum(amount), avg(amount), max(amount) FROM HOP(events, ts, interval '3 seconds', interval '{size} seconds') GROUP BY window_start, window_end;
CREATE VIEW hopping_distinct AS SELECT window_end, count(DISTINCT card) FROM HOP(events, ts, interval '10 seconds', interval '{size} seconds') GROUP BY window_start, window_end;
CREATE VIEW hopping_percentile AS SELECT window_end, percentile_cont(0.99) WITHIN GROUP (ORDER BY amount) FROM HOP(events, ts, interval '10 seconds', interval '{size} seconds') GROUP BY window_start, window_end;
CREATE VIEW hopping_floats AS SELECT window_end, sum(lat) FROM HOP(events, ts, interval '10 seconds', interval '{size} seconds') GROUP BY window_start, window_end; -- named
CREATE VIEW sessions AS SELECT merchant, window_end, count(*) FROM SESSION(events PARTITION BY merchant, ts, interval '1 hour') GROUP BY merchant, window_start, window_end;
CREATE VIEW followed AS SELECT e.id, c.id AS click FROM events e JOIN clicks c ON c.card = e.card AND c.ts BETWEEN e.ts AND e.ts + interval '{size} seconds';
CREATE VIEW first_events AS SELECT DISTINCT ON (merchant) merchant, id FROM events ORDER BY merchant, ts;
