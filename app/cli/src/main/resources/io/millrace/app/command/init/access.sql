-- Who can read what, once the server has logins ('millrace secure'). Operators and local clients read everything.
ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM PUBLIC;

-- Every user can read the results, but not the orders. For a group: CREATE ROLE analysts; GRANT analysts TO ann;
GRANT SELECT ON paid_orders, revenue TO PUBLIC;
