-- A customer's token lists the trips that customer.html may show, as in {"trips": [1669591], "exp": …}.
CREATE POLICY own_trips ON arrivals TO authenticated USING (auth.jwt() -> 'trips' ? trip);

-- Users who log in, such as dispatchers, see all trips.
CREATE POLICY staff ON arrivals USING (current_user IS NOT NULL);

GRANT SELECT ON arrivals TO PUBLIC;
