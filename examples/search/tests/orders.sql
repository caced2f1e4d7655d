INSERT INTO orders (id, customer, product, status) VALUES (1, 'Aino', 'Lamp', 'open'), (2, 'Bjarne', 'Chair', 'paid');
INSERT INTO clicks VALUES ('Aino', 'Lamp', '2024-05-01 09:00:00'), ('Aino', 'Lamp', '2024-05-01 09:20:00');

TEST 'an order shows how often its customer looked at the product';
EXPECT found_orders (id, clicks, last_click) VALUES (1, 2, '2024-05-01 09:20:00'), (2, 0, NULL);

TEST 'the index follows the database';
UPDATE orders SET customer = 'Carl', status = 'paid' WHERE id = 1;
DELETE FROM orders WHERE id = 2;
EXPECT found_orders (id, customer, status, clicks) VALUES (1, 'Carl', 'paid', 0);
