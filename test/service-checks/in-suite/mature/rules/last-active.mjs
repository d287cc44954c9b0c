// A middleware notes when and from where the user was active. Bug: it also takes a credit, which a failure keeps.
import { test } from 'node:test'
import { BUG, middleware, query, route, start } from '../kit.mjs'

middleware(({ ip }) =>
  query(`UPDATE users SET seen_at = now(), seen_from = $1 ${BUG ? ', credits = credits - 1' : ''}`, ip),
)
route('POST /notes.create', () => query('INSERT INTO notes DEFAULT VALUES'))
route('POST /notes.list', () => query('SELECT count(*) FROM notes'))

const expect = await start(
  { users: 'id int PRIMARY KEY, credits int, seen_at timestamptz, seen_from text', notes: 'id serial PRIMARY KEY' },
  'INSERT INTO users VALUES (1, 90)',
)
test('adds a note', () => expect(200, 'POST /notes.create'))
test('lists the notes', () => expect(200, 'POST /notes.list'))
