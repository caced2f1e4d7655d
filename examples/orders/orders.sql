-- Three services that know topics, and nothing of each other: millrace demo orders
--
--   Order (Java, made-up orders) → orders → Payment (Node.js, payment/service.js) → payments → Notification (this file) → notifications

SET 'table.exec.state.ttl' = '7 d';

CREATE TABLE orders (
  order_id bigint NOT NULL,
  customer text,
  cents    bigint,
  card_expired boolean,
  arrived AS proctime()
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE TABLE payments (
  order_id bigint NOT NULL,
  outcome  text,
  reason   text,
  arrived AS proctime()
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE TABLE notifications (order_id bigint, recipient text, text text) WITH (connector = 'kafka');

-- Services deliver at least once. The first event of an order counts, so nobody is told twice.
CREATE VIEW placed AS
SELECT DISTINCT ON (order_id) order_id, customer, (cents / 100.0)::numeric(12, 2) AS amount
FROM orders ORDER BY order_id, arrived;

CREATE VIEW settled AS
SELECT DISTINCT ON (order_id) order_id, outcome, reason
FROM payments ORDER BY order_id, arrived;

INSERT INTO notifications
SELECT o.order_id, customer,
       CASE outcome WHEN 'paid' THEN 'Thank you, we have received ' || amount::text || ' EUR.'
                    ELSE 'Your payment was declined: ' || reason || '.' END
FROM placed AS o JOIN settled AS p ON p.order_id = o.order_id;

-- Orders wait while the payment service is away, and resume when it is back.
CREATE VIEW states AS
SELECT o.order_id, customer, amount, coalesce(outcome, 'waiting') AS status, reason
FROM placed AS o LEFT JOIN settled AS p ON p.order_id = o.order_id;

CREATE MATERIALIZED VIEW order_status AS SELECT * FROM states;
CREATE MATERIALIZED VIEW order_totals AS SELECT status, count(*) AS orders, sum(amount) AS amount FROM states GROUP BY status;
