CREATE TABLE payments (paid_at timestamp(0), card int, store int, amount int, fraud boolean)
WITH (connector = 'filesystem', path = '${DATA}/../payments.csv.gz', format = 'csv', 'csv.ignore-first-line' = 'true');

CREATE VIEW dated AS SELECT *, extract(month FROM paid_at)::int AS month FROM payments;

-- What the earlier months say about each card and store. Payments near the limit are fraud on any card, so they do not count.
CREATE VIEW verdicts AS
SELECT card, store, fraud::int AS fraud, later AS month
FROM dated, generate_series(dated.month + 1, 8) AS later
WHERE amount < 90000;

CREATE VIEW cards AS SELECT card, month, avg(fraud::float8) AS share FROM verdicts GROUP BY card, month;
CREATE VIEW stores AS SELECT store, month, sum(fraud)::float8 / (count(*) + 1) AS share FROM verdicts GROUP BY store, month;

-- Training and scoring both read this view.
CREATE VIEW features AS
SELECT dated.*, coalesce(cards.share, 0) AS card_share, coalesce(stores.share, 0) AS store_share
FROM dated LEFT JOIN cards USING (card, month) LEFT JOIN stores USING (store, month);

CREATE VIEW training_rows AS SELECT amount, card_share, store_share, fraud::int AS fraud FROM features WHERE month <= 6;
