// Two routes share a function that swallows an error inside their transaction.
import { test } from 'node:test'
import { route, start, transaction } from '../mature/kit.mjs'

async function audit(run) {
  await run('INSERT INTO audit DEFAULT VALUES').catch(() => {})
}

for (const table of ['colours', 'sizes'])
  route(`POST /${table}`, () =>
    transaction(async (run) => {
      await run(`INSERT INTO ${table} DEFAULT VALUES`)
      await audit(run)
    }),
  )

const expect = await start({ colours: 'id serial', sizes: 'id serial', audit: 'id serial' })
test('adds a colour', () => expect(200, 'POST /colours'))
test('adds a size', () => expect(200, 'POST /sizes'))
