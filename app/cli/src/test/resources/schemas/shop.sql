-- An application's schema. The test loads what pg_dump makes of it.
CREATE EXTENSION citext;
CREATE SCHEMA depot;
CREATE TYPE stage AS ENUM ('new', 'paid', 'done');
CREATE DOMAIN amount AS numeric(10, 2) NOT NULL DEFAULT 1 CHECK (VALUE > 0);
CREATE TABLE customers (
  id serial PRIMARY KEY,
  email citext NOT NULL UNIQUE,
  name varchar(20) COLLATE "C" DEFAULT 'nobody',
  land char(3) CHECK (land <> 'XX'),
  kind varchar(10) DEFAULT 'person' CHECK (kind IN ('person', 'firm')),
  gone boolean NOT NULL DEFAULT false
) WITH (fillfactor = 90);
CREATE UNIQUE INDEX living_names ON customers (lower(name)) WHERE NOT gone;
CREATE TABLE depot.orders (
  id bigint GENERATED ALWAYS AS IDENTITY (START 100 INCREMENT 10) PRIMARY KEY,
  customer int REFERENCES customers ON DELETE CASCADE,
  stage stage NOT NULL DEFAULT 'new',
  total amount,
  code uuid DEFAULT gen_random_uuid(),
  tags text[] DEFAULT '{}',
  details jsonb DEFAULT '{}',
  placed timestamptz(3) DEFAULT CURRENT_TIMESTAMP(3)
);
CREATE INDEX ON depot.orders (customer);
COMMENT ON TABLE customers IS 'Who pays ${amount}';
CREATE VIEW open_orders AS SELECT id, total FROM depot.orders WHERE stage < 'done';
INSERT INTO customers (email, name, land) VALUES ('Ann@example.org', 'Ann', 'DE'), ('bo@example.org', E'B\to', NULL);
INSERT INTO depot.orders (customer, stage, total, tags, details) VALUES (1, 'paid', 5.5, '{a,"b c"}', '{"b":1, "a":[]}'), (2, 'done', 7, NULL, NULL);
