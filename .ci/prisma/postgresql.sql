CREATE SCHEMA shop;
SET search_path = shop;
CREATE TABLE "Account" (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE "Entry" (id serial PRIMARY KEY, "accountId" int NOT NULL REFERENCES "Account");
CREATE EXTENSION citext;
CREATE TYPE "Colour" AS ENUM ('RED', 'BLUE');
CREATE TABLE "Sample" (
  id text PRIMARY KEY, big bigint, real float8, price numeric(30, 10), flag boolean, text text, moment timestamp(3),
  day date, clock time(3), json jsonb, bytes bytea, colour "Colour", absent text,
  zoned timestamptz(3), uuids uuid[], texts text[], numbers int[], moments timestamp(3)[], blobs bytea[],
  colours "Colour"[], documents jsonb[]
);
INSERT INTO "Account" VALUES (1, 100), (2, 100);
