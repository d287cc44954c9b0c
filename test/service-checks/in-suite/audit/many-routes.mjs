// Six correct routes on one row make fifteen pairs.
import { test } from 'node:test'
import { query, route, start } from '../mature/kit.mjs'

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']
for (const [index, name] of NAMES.entries())
  route(`POST /${name}`, () => query('UPDATE meters SET total = total + $1', index + 1).then(() => ({})))

const expect = await start({ meters: 'id int PRIMARY KEY, total int' }, 'INSERT INTO meters VALUES (1, 0)')
for (const name of NAMES) test(name, () => expect(200, `POST /${name}`))
