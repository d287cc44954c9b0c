// Two routes with a race each. Both read through one function, whose sweep deletes no row.
import { test } from 'node:test'
import { query, refuse, route, start, transaction } from '../mature/kit.mjs'

async function findCode(name) {
  const [code] = await query('SELECT * FROM codes WHERE name = $1', name)
  await query('DELETE FROM codes WHERE tries > 100')
  return code ?? refuse(400)
}

route('POST /guesses', async () => {
  const { tries } = await findCode('pin')
  await query("UPDATE codes SET tries = $1 WHERE name = 'pin'", tries + 1)
})
route('POST /resets', async () => {
  await findCode('link')
  await transaction(async (run) => {
    await run("DELETE FROM codes WHERE name = 'link'")
    await run("UPDATE users SET phrase = 'new'")
  })
})

const expect = await start(
  { codes: 'name text PRIMARY KEY, tries int', users: 'id int PRIMARY KEY, phrase text' },
  "INSERT INTO codes VALUES ('pin', 0), ('link', 0); INSERT INTO users VALUES (1, 'old')",
)
test('guesses', () => expect(200, 'POST /guesses'))
test('resets', () => expect(200, 'POST /resets'))
