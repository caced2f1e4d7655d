INSERT INTO checkouts EVENTS
  '{"id": 1, "email": "Ada@example.com", "cents": 1999, "timestamp": "2026-03-08 10:05:00",
    "details": {"payment": {"method": "card"}, "items": [{"sku": "tea", "quantity": 2}, {"sku": "cup", "quantity": 1}]}}',
  '{"id": 2, "email": "ada@example.com", "cents": 500, "timestamp": "2026-03-08 10:40:00",
    "details": {"payment": {"method": "card"}, "items": [{"sku": "tea", "quantity": 1}]}}',
  '{"id": 3, "email": "qa@TEST.example", "cents": 100, "timestamp": "2026-03-08 10:41:00", "details": {}}';

TEST 'test orders are no sales, and the mean is rounded to cents';
EXPECT daily_sales VALUES ('2026-03-08', 'card', 2, 24.99, 12.50);

TEST 'a customer is the same in any case';
EXPECT last_orders VALUES ('ada@example.com', 2, '8 Mar 2026'), ('qa@test.example', 3, '8 Mar 2026');

TEST 'an hour is counted when it is over';
EXPECT products_per_hour EMPTY;
ADVANCE WATERMARK TO '2026-03-08 11:00:00';
EXPECT products_per_hour (sku, sold) VALUES ('tea', 3), ('cup', 1);
