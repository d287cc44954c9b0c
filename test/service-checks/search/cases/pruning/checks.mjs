// The checks of server.mjs. Each has one bug that a careless comparison of rows would miss.
export const schema = `
  CREATE TABLE settings (id int PRIMARY KEY, value text); INSERT INTO settings VALUES (1, 'on');
  CREATE TABLE users (id int PRIMARY KEY, team text, on_call bool); INSERT INTO users VALUES (1, 'red', true), (2, 'red', true);
  CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 100), (2, 100);
  CREATE VIEW team_funds AS SELECT team, sum(balance)::int AS total FROM accounts JOIN users USING (id) GROUP BY team;
  CREATE TABLE bookings (id serial PRIMARY KEY, room text, starts int, ends int, UNIQUE (room, starts));
  CREATE TABLE seats (user_id int PRIMARY KEY);
  CREATE TABLE visits (user_id int PRIMARY KEY, slot time);
  CREATE TABLE enrolments (user_id int PRIMARY KEY, course text);
  CREATE FUNCTION one_place() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN IF EXISTS (SELECT FROM enrolments WHERE course = NEW.course) THEN RAISE 'full'; END IF; RETURN NEW; END $$;
  CREATE TRIGGER one_place BEFORE INSERT ON enrolments FOR EACH ROW EXECUTE FUNCTION one_place();
  CREATE TABLE entries (id serial PRIMARY KEY, account int, amount int);
  CREATE FUNCTION keep_total() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN UPDATE accounts SET balance = balance + NEW.amount WHERE id = NEW.account; RETURN NEW; END $$;
  CREATE TRIGGER keep_total AFTER INSERT ON entries FOR EACH ROW EXECUTE FUNCTION keep_total();
  CREATE TABLE projects (id int PRIMARY KEY, name text); INSERT INTO projects VALUES (1, 'one');
  CREATE TABLE tasks (id serial PRIMARY KEY, project int REFERENCES projects ON DELETE CASCADE, state text);
  INSERT INTO tasks (project, state) VALUES (1, 'done');
  CREATE TABLE notes (id serial PRIMARY KEY, body text);
  CREATE TABLE payouts (id serial PRIMARY KEY, account int);
  CREATE TABLE rates (name text PRIMARY KEY, value int); INSERT INTO rates VALUES ('old', 1);
  CREATE TABLE cooldowns (id int PRIMARY KEY, until timestamptz)`
const call = (path) => fetch(`http://api:3000/${path}`, { method: 'POST' })
const check = (paths, { env, ...more } = {}) => ({
  env,
  operations: Object.fromEntries(
    paths
      .split(' ')
      .map((path) => [path.replaceAll('/', ''), { run: () => call(path), read: /^(?:page|team|price)/.test(path) }]),
  ),
  ...more,
})

export default {
  'phantom-range': check('range/10/12 range/11/13'),
  'phantom-count-join': check('seat/1 seat/2'),
  'phantom-time-column': check('slot/1 slot/2'),
  'write-skew': check('leave/1/2 leave/2/1'),
  view: check('spend/1 spend/2'),
  'trigger-checks': check('enrol/1 enrol/2'),
  'trigger-writes': check('entry interest'),
  'cascade-write': check('close/1 task/1'),
  'cascade-read': check('drop/1 page/1'),
  deadlock: check('transfer/1/2 transfer/2/1'),
  'deadlock-swallowed': check('swallow/1/2 swallow/2/1'),
  unawaited: check('unawaited note'),
  'passing-state': check('rename team'),
  recovery: check('note payout', { env: { RECOVER: '1' } }),
  'leak-main-pool': check('note leak/main'),
  'leak-second-pool': check('note leak/reports'),
  truncate: check('replace note'),
  cooldown: check('bonus/1 bonus/2', { setup: async () => void (await call('prime')) }),
  'memory-stale-cache': check('price reprice note', { observe: () => call('price') }),
  'memory-quota': check('quota/seats quota/visits note'),
}
