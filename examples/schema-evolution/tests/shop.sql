TEST 'sales of tills without vouchers count too';
INSERT INTO sales (id, country, amount) VALUES (1, 'Norway', 8.00), (2, 'Finland', 12.50);
INSERT INTO sales (id, country, amount, voucher) VALUES (3, 'Norway', 5.00, 'SUMMER');
EXPECT revenue VALUES ('Norway', 13.00, 1), ('Finland', 12.50, 0);
