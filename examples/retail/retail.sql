-- Every order line of an online gift shop, while it is written: one stream in, four results out.
--
-- Variables: DATA (this folder), BOUNDS (options that make the stream end).

-- A window's row is final when it comes, so no sink has to keep rows to restore an order.
SET 'table.exec.sink.upsert-materialize' = 'NONE';

CREATE TABLE order_lines (
  invoice      text,
  stock_code   text,
  description  text,
  quantity     int,
  unit_price   numeric(10, 3),
  customer     text,
  country      text,
  ordered_at   timestamp(3),
  -- Lines come in order; a delay of five minutes also admits those that were held up.
  WATERMARK FOR ordered_at AS ordered_at - interval '5 minutes'
) WITH (connector = 'kafka', topic = 'order-lines', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

-- A small reference table: 38 countries with their region.
CREATE TABLE countries (
  country text,
  code    text,
  region  text,
  PRIMARY KEY (country)
) WITH (
  connector = 'filesystem',
  path = '${DATA}/countries.csv',
  format = 'csv'
);

-- 1. Revenue per country and hour, enriched with the country's region.
--    CREATE TABLE … AS is a materialized view whose key you choose.
CREATE TABLE revenue_by_country (PRIMARY KEY (country, window_start, window_end)) AS
SELECT sales.country, window_start, window_end, region, code, orders, lines, revenue::numeric(38, 2)
FROM (
  SELECT country, window_start, window_end,
         count(DISTINCT invoice) AS orders,
         count(*) AS lines,
         sum(quantity * unit_price) AS revenue
  FROM TUMBLE(order_lines, ordered_at, interval '1 hour')
  GROUP BY country, window_start, window_end
) AS sales
JOIN countries ON sales.country = countries.country;

-- 2. What is trending: the ten products with most pieces sold over four hours, every hour.
CREATE TABLE trending_products (PRIMARY KEY (window_start, window_end, place)) AS
SELECT window_start, window_end, place, stock_code, description, pieces
FROM (
  SELECT *, row_number() OVER (PARTITION BY window_start, window_end ORDER BY pieces DESC NULLS LAST, stock_code) AS place
  FROM (
    SELECT stock_code, window_start, window_end,
           max(description) AS description,
           sum(quantity) AS pieces
    FROM HOP(order_lines, ordered_at, interval '1 hour', interval '4 hours')
    WHERE unit_price > 0
    GROUP BY stock_code, window_start, window_end
  ) AS sold
) AS ranked
WHERE place <= 10;

-- 3. Suspicious orders: a customer who gives back most of what they buy, or whose largest line lies far outside
--    their own history.
CREATE MATERIALIZED VIEW suspicious_customers WITH (
  alert = 'true',
  alert.title = 'Customer {{customer}} is unusual: {{reason}}',
  alert.text = 'In {{lines}} order lines they bought for {{bought}} and returned {{returned}}. The largest line is {{largest_line}}.'
) AS
SELECT customer,
       CASE WHEN returned > 500 AND returned * 2 > bought
            THEN 'returns most of what they buy'
            ELSE 'one line far outside their own history' END AS reason,
       lines, bought::numeric(38, 2), returned::numeric(38, 2), largest_line::numeric(38, 2)
FROM (
  SELECT customer,
         count(*) AS lines,
         coalesce(sum(line_value) FILTER (WHERE line_value > 0), 0) AS bought,
         coalesce(-sum(line_value) FILTER (WHERE line_value < 0), 0) AS returned,
         max(line_value) AS largest_line
  FROM (SELECT customer, quantity * unit_price AS line_value FROM order_lines WHERE customer <> '') AS known
  GROUP BY customer
) AS totals
WHERE (lines >= 10 AND returned > 500 AND returned * 2 > bought)
   OR (lines >= 20 AND largest_line > 1000 AND largest_line * lines > 100 * bought);

-- 4. Cleaned orders for whoever comes after: real sales of known customers, with their value.
CREATE TABLE clean_orders (
  invoice      text,
  customer     int,
  stock_code   text,
  description  text,
  quantity     int,
  line_value   numeric(20, 3),
  country      text,
  ordered_at   timestamp(3)
) WITH (connector = 'kafka', topic = 'clean-orders');

INSERT INTO clean_orders
SELECT invoice, split_part(customer, '.', 1)::int, stock_code, trim(description), quantity,
       quantity * unit_price, country, ordered_at
FROM order_lines
WHERE quantity > 0 AND unit_price > 0 AND customer <> '' AND invoice NOT LIKE 'C%';
