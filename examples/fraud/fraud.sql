-- Card payments, scored by a model as they happen: millrace demo fraud
--
-- The demo reads the view training_rows over January to June, trains the two models, and then replays July and August.
-- Variables: MODELS (folder of the ONNX files), BOUNDS (options that make the stream end).

-- A payment, and a day later the bank's verdict on it. Times rise strictly in this topic, so the watermark waits for nothing.
CREATE TABLE card_events (
  kind        text,
  payment     bigint NOT NULL,
  card        int NOT NULL,
  store       int NOT NULL,
  amount      int,
  fraud       boolean,
  happened_at timestamp(3),
  sent_at     timestamptz(3) METADATA FROM 'timestamp',
  WATERMARK FOR happened_at AS happened_at
) WITH (connector = 'kafka', topic = 'card-events', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE VIEW payments AS SELECT * FROM card_events WHERE kind = 'payment';
CREATE VIEW verdicts AS SELECT * FROM card_events WHERE kind = 'verdict';

-- Features: a version with every verdict. Payments near the limit are fraud on any card, and say nothing about this one.
CREATE VIEW card_versions AS
SELECT DISTINCT ON (card) card, judged, frauds::int, happened_at AS as_of
FROM (
  SELECT card, happened_at, count(*) OVER so_far AS judged, sum(CASE WHEN fraud THEN 1 ELSE 0 END) OVER so_far AS frauds
  FROM verdicts WHERE amount < 90000
  WINDOW so_far AS (PARTITION BY card ORDER BY happened_at)) AS versions
ORDER BY card, happened_at DESC;

CREATE VIEW store_versions AS
SELECT DISTINCT ON (store) store, judged, frauds::int, happened_at AS as_of
FROM (
  SELECT store, happened_at, count(*) OVER so_far AS judged, sum(CASE WHEN fraud THEN 1 ELSE 0 END) OVER so_far AS frauds
  FROM verdicts WHERE amount < 90000
  WINDOW so_far AS (PARTITION BY store ORDER BY happened_at)) AS versions
ORDER BY store, happened_at DESC;

-- Each payment with what was known at its time. Training and scoring both read this view.
CREATE VIEW payment_features AS
SELECT p.payment, p.card, p.store, p.amount, p.sent_at, p.happened_at::timestamp(3) AS paid_at,
       coalesce(c.frauds::float8 / c.judged, 0) AS card_fraud_share,
       CASE WHEN p.amount >= 90000 THEN 1 ELSE 0 END::float8 AS near_limit,
       power(coalesce(s.frauds::float8 / (s.judged + 1), 0), 2) AS store_risk
FROM payments AS p
LEFT JOIN card_versions FOR SYSTEM_TIME AS OF p.happened_at AS c ON c.card = p.card
LEFT JOIN store_versions FOR SYSTEM_TIME AS OF p.happened_at AS s ON s.store = p.store;

CREATE VIEW training_rows AS
SELECT f.payment, card_fraud_share, near_limit, store_risk, v.fraud
FROM payment_features AS f JOIN verdicts AS v ON v.payment = f.payment;

-- The model that decides, and a simpler one beside it. A file that is replaced takes over while this runs.
CREATE MODEL fraud_model
INPUT (card_fraud_share float8, near_limit float8, store_risk float8) OUTPUT (risk real, safety real, model_version text)
WITH (provider = 'onnx', path = '${MODELS:-.}/fraud.onnx');

CREATE MODEL baseline_model
INPUT (near_limit float8) OUTPUT (baseline_risk real, baseline_safety real)
WITH (provider = 'onnx', path = '${MODELS:-.}/baseline.onnx');

CREATE VIEW held_back AS SELECT * FROM payment_features WHERE paid_at >= timestamp '2019-07-01 00:00:00';
CREATE VIEW scored AS SELECT * FROM ML_PREDICT(held_back, MODEL fraud_model, DESCRIPTOR(card_fraud_share, near_limit, store_risk));
CREATE VIEW scored_twice AS SELECT * FROM ML_PREDICT(scored, MODEL baseline_model, DESCRIPTOR(near_limit));

CREATE MATERIALIZED VIEW fraud_alerts WITH (
  alert = 'true',
  alert.title = 'Payment {{payment}} on card {{card}} looks like fraud',
  alert.text = 'The amount is {{amount}}, at store {{store}}. The model gives it a risk of {{risk}}.'
) AS
SELECT payment, card, store, amount, risk, model_version, sent_at FROM scored_twice WHERE risk >= 0.5;

-- The same features for other services: POST /api/features.
CREATE MATERIALIZED VIEW card_features AS SELECT * FROM card_versions;
CREATE MATERIALIZED VIEW store_features AS SELECT * FROM store_versions;

-- How the two models fare, as the verdicts come in. The hint that limits the join's state needs Flink's dialect.
SET 'table.sql-dialect' = 'flink';
CREATE MATERIALIZED VIEW model_quality AS
SELECT /*+ STATE_TTL('s' = '3d', 'v' = '3d') */ model_version,
       COUNT(*) AS payments,
       COUNT(*) FILTER (WHERE fraud) AS frauds,
       COUNT(*) FILTER (WHERE risk >= 0.5) AS flagged,
       COUNT(*) FILTER (WHERE risk >= 0.5 AND fraud) AS caught,
       COUNT(*) FILTER (WHERE baseline_risk >= 0.5) AS baseline_flagged,
       COUNT(*) FILTER (WHERE baseline_risk >= 0.5 AND fraud) AS baseline_caught,
       COUNT(*) FILTER (WHERE (risk >= 0.5) <> (baseline_risk >= 0.5)) AS disagreements
FROM (SELECT payment, model_version, risk, baseline_risk FROM scored_twice) AS s
JOIN (SELECT payment, fraud FROM verdicts) AS v ON v.payment = s.payment
GROUP BY model_version;
