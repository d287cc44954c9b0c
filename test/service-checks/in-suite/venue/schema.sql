DROP SCHEMA public CASCADE;
CREATE SCHEMA public;
CREATE TABLE names (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), name text UNIQUE, token text);
CREATE TABLE rooms (id int PRIMARY KEY, free int, code uuid DEFAULT gen_random_uuid(), since timestamptz DEFAULT now());
INSERT INTO rooms VALUES (1, 50);
