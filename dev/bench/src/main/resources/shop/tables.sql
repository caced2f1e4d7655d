-- The tables of `millrace bench database`. The same size always gives the same rows.
SELECT setseed(0.5);

CREATE TABLE countries (id int, name text NOT NULL);
CREATE TABLE campaigns (id int, name text NOT NULL, starts_at timestamptz NOT NULL, ends_at timestamptz NOT NULL);
CREATE TABLE suppliers (id int, name text NOT NULL, country_id int NOT NULL);
CREATE TABLE products (id int, supplier_id int NOT NULL, category text NOT NULL, name text NOT NULL, attributes jsonb, description text);
CREATE TABLE customers (id uuid, email text NOT NULL, name text NOT NULL, country_id int NOT NULL, profile jsonb);
CREATE TABLE orders (id uuid, number bigint NOT NULL, customer_id uuid NOT NULL, status text NOT NULL, placed_at timestamptz NOT NULL,
                     total numeric(12, 2) NOT NULL, shipping jsonb, note text);
CREATE TABLE items (id bigint, order_id uuid NOT NULL, product_id int NOT NULL, quantity int NOT NULL, price numeric(10, 2) NOT NULL, options jsonb);

INSERT INTO countries SELECT i, 'Country ' || i FROM generate_series(0, 24) i;
INSERT INTO campaigns SELECT i, 'Campaign ' || i, t, t + interval '3 days'
FROM generate_series(0, 199) i, LATERAL (SELECT timestamptz '2024-01-01 00:00+00' + i * interval '88 hours') s (t);
INSERT INTO suppliers SELECT i, 'Supplier ' || i, i % 25 FROM generate_series(1, ${suppliers}) i;
INSERT INTO products SELECT i, 1 + i % ${suppliers}, 'Category ' || i % 40, 'Product ' || left(md5('p' || i), 14),
  jsonb_build_object('grams', i % 900, 'tags', jsonb_build_array('a' || i % 7, 'b' || i % 11)), repeat(md5('d' || i), 20)
FROM generate_series(1, ${products}) i;
INSERT INTO customers SELECT md5('c' || i)::uuid, 'customer' || i || '@example.com', 'Customer ' || i, floor(random() * 25),
  jsonb_build_object('language', 'en', 'newsletter', i % 3 = 0, 'about', repeat(md5('a' || i), 8))
FROM generate_series(1, ${customers}) i;
INSERT INTO orders SELECT md5('o' || i)::uuid, i, md5('c' || 1 + floor(random() * ${customers}))::uuid,
  (ARRAY['open', 'paid', 'shipped', 'shipped', 'shipped'])[1 + i % 5],
  date_trunc('second', timestamptz '2024-01-01 00:00+00' + interval '730 days' * (i::float8 / ${orders})), 5 - 100 * ln(1 - random()),
  jsonb_build_object('street', md5('s' || i), 'city', 'City ' || i % 999, 'carrier', 'Carrier ' || i % 4, 'label', repeat(md5('l' || i), 8)),
  repeat(md5('n' || i), 8)
FROM generate_series(1, ${orders}) i;
INSERT INTO items SELECT i, md5('o' || (i + 2) / 3)::uuid, 1 + floor(random() * ${products}), 1 + i % 4, 1 + 60 * random(),
  jsonb_build_object('size', i % 6, 'gift', i % 9 = 0, 'text', repeat(md5('t' || i), 3))
FROM generate_series(1, 3 * ${orders}) i;

ALTER TABLE countries ADD PRIMARY KEY (id);
ALTER TABLE campaigns ADD PRIMARY KEY (id);
ALTER TABLE suppliers ADD PRIMARY KEY (id);
ALTER TABLE products ADD PRIMARY KEY (id);
ALTER TABLE customers ADD PRIMARY KEY (id);
ALTER TABLE orders ADD PRIMARY KEY (id);
ALTER TABLE items ADD PRIMARY KEY (id);
CREATE INDEX ON orders (customer_id);
CREATE INDEX ON orders (placed_at);
CREATE INDEX ON items (order_id);
