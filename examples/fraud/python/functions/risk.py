import joblib
import numpy as np
from millrace import function

MODEL = joblib.load("fraud.joblib")  # train.py writes it


@function(int, float, float, returns=float, arrays="numpy")
def fraud_risk(amount, card_share, store_share):
    return MODEL.predict_proba(np.column_stack([amount, card_share, store_share]))[:, 1]
