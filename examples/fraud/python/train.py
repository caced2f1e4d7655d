"""Trains the model on the view training_rows, which it reads as CSV from standard input."""

import sys
from pathlib import Path

import joblib
import numpy as np
from sklearn.ensemble import RandomForestClassifier

rows = np.loadtxt(sys.stdin, delimiter=",", skiprows=1)
rows = rows[np.lexsort(rows.T)]  # the same model, in whatever order the rows came
model = RandomForestClassifier(n_estimators=20, max_depth=6, random_state=0).fit(rows[:, :-1], rows[:, -1])
joblib.dump(model, Path(__file__).parent / "functions" / "fraud.joblib")
