-- Who can read and write what, once the server has logins ('millrace secure'). Only operators need no grant.

-- Every user can read the results, but not the orders. For a group: CREATE ROLE analysts; GRANT analysts TO ann;
GRANT SELECT ON paid_orders, revenue TO PUBLIC;

-- To let the user writer send orders: GRANT INSERT ON orders TO writer;
