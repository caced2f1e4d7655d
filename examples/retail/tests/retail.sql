INSERT INTO countries VALUES ('France', 'FR', 'Europe');

TEST 'an hour is reported when it is over';
INSERT INTO order_lines (invoice, stock_code, quantity, unit_price, country, ordered_at) VALUES
  ('1', 'mug', 2, 1.50, 'France', '2011-01-04 10:10:00'),
  ('1', 'bag', 1, 4.00, 'France', '2011-01-04 10:10:00'),
  ('2', 'mug', 1, 1.50, 'France', '2011-01-04 11:04:00');
EXPECT revenue_by_country EMPTY;
ADVANCE WATERMARK TO '2011-01-04 11:00:00';
EXPECT revenue_by_country (region, window_start, orders, lines, revenue) VALUES
  ('Europe', '2011-01-04 10:00:00', 1, 2, 7.00);
EXPECT trending_products (window_end, place, stock_code, pieces) VALUES
  ('2011-01-04 11:00:00', 1, 'mug', 2),
  ('2011-01-04 11:00:00', 2, 'bag', 1);

TEST 'cancellations and guests are left out of the clean orders';
INSERT INTO order_lines (invoice, description, quantity, unit_price, customer, ordered_at) VALUES
  ('1', ' MUG ', 2, 1.50, '17850.0', '2011-01-04 10:00:00'),
  ('C2', 'MUG', -2, 1.50, '17850.0', '2011-01-04 10:01:00'),
  ('3', 'BAG', 1, 4.00, '', '2011-01-04 10:02:00');
EXPECT clean_orders (invoice, customer, description, line_value) VALUES ('1', 17850, 'MUG', 3.00);
