-- The demo trains the models, so the tests give their answers. Of two rows that match, the later one counts.
INSERT INTO fraud_model (risk, model_version) VALUES (0.1, 'test');
INSERT INTO fraud_model (card_fraud_share, risk, model_version) VALUES (1, 0.9, 'test');
INSERT INTO baseline_model (near_limit, baseline_risk) VALUES (0, 0.0), (1, 1.0);

TEST 'a payment is scored with what was known of its card at that time';
INSERT INTO card_events (kind, payment, card, store, amount, fraud, happened_at) VALUES
  ('payment', 1, 7, 1, 500, NULL, '2019-07-01 10:00:00'),
  ('payment', 2, 7, 1, 600, NULL, '2019-07-01 11:00:00'),
  ('verdict', 1, 7, 1, 500, TRUE, '2019-07-02 10:00:00'),
  ('payment', 3, 7, 2, 700, NULL, '2019-07-02 12:00:00');
ADVANCE WATERMARK TO '2019-07-03 00:00:00';
EXPECT fraud_alerts (payment, card, risk) VALUES (3, 7, 0.9);
EXPECT card_features (card, judged, frauds) VALUES (7, 1, 1);

TEST 'verdicts show what each model has caught';
INSERT INTO card_events (kind, payment, card, store, amount, fraud, happened_at) VALUES
  ('payment', 1, 7, 1, 95000, NULL, '2019-07-01 10:00:00'),
  ('verdict', 1, 7, 1, 95000, TRUE, '2019-07-02 10:00:00');
ADVANCE WATERMARK TO '2019-07-03 00:00:00';
EXPECT model_quality (payments, frauds, caught, baseline_caught, disagreements) VALUES (1, 1, 0, 1, 1);
