INSERT INTO orders (order_id, customer, cents) VALUES (1, 'Aino', 1990), (2, 'Bjarne', 500);

TEST 'an order waits for its payment';
EXPECT order_status (order_id, status) VALUES (1, 'waiting'), (2, 'waiting');
INSERT INTO payments (order_id, outcome, reason) VALUES (2, 'declined', 'card expired');
EXPECT CHANGES IN order_status (order_id, status) VALUES -(2, 'waiting'), +(2, 'declined');
EXPECT order_totals VALUES ('waiting', 1, 19.90), ('declined', 1, 5.00);

TEST 'a customer is told once, even if events come twice';
INSERT INTO orders (order_id, customer, cents) VALUES (1, 'Aino', 1990);
INSERT INTO payments (order_id, outcome) VALUES (1, 'paid'), (1, 'paid');
EXPECT notifications VALUES (1, 'Aino', 'Thank you, we have received 19.90 EUR.');

TEST 'a payment with a wrong order number is a dead letter';
INSERT INTO payments EVENTS '{"order_id": "one", "outcome": "paid"}';
EXPECT DEAD LETTERS 'order_id';
EXPECT notifications EMPTY;
