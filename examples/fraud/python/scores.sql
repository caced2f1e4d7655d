-- fraud_risk is in functions/risk.py.
CREATE MATERIALIZED VIEW scored AS
SELECT paid_at, card, store, amount, fraud, fraud_risk(amount, card_share, store_share) AS risk
FROM features WHERE month > 6;

CREATE MATERIALIZED VIEW model_quality AS
SELECT count(*) AS payments,
       count(*) FILTER (WHERE fraud) AS frauds,
       count(*) FILTER (WHERE risk >= 0.5) AS flagged,
       count(*) FILTER (WHERE risk >= 0.5 AND fraud) AS caught
FROM scored;
