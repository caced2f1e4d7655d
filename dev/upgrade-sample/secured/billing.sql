CREATE SCHEMA billing;

CREATE TABLE sales (customer int, amount int)
WITH (connector = 'kafka', topic = 'sales', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json');

CREATE MATERIALIZED VIEW billing.takings AS
SELECT c.name, sum(s.amount) AS total FROM sales s JOIN crm.active c ON c.id = s.customer GROUP BY c.name;

CREATE POLICY own ON billing.takings USING (name = current_user OR name = auth.uid());

CREATE MATERIALIZED VIEW billing.fees AS SELECT customer, sum(fee(amount)) AS total FROM sales GROUP BY customer;
