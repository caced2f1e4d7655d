-- Run these with: millrace test

TEST 'only paid orders count';
INSERT INTO orders (id, country, amount, status) VALUES
  (1, 'no', 10.00, 'paid'),
  (2, 'NO', 2.50, 'paid'),
  (3, 'FI', 99.00, 'cancelled');
EXPECT revenue (country, orders, revenue) VALUES
  ('NO', 2, 12.50);

TEST 'an event with a wrong amount is a dead letter';
INSERT INTO orders EVENTS
  '{"id": 1, "country": "FI", "amount": "n/a", "status": "paid"}',
  '{"id": 2, "country": "FI", "amount": 5, "status": "paid"}';
EXPECT DEAD LETTERS 'amount';
EXPECT revenue (country, revenue) VALUES
  ('FI', 5.00);
