// The command is stopped for a moment, as on a busy machine, so it receives the set-up and the request together.
import assert from 'node:assert/strict'
import { scrypt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { DatabaseSync } from 'node:sqlite'
import { after, test } from 'node:test'
import { promisify } from 'node:util'

const db = new DatabaseSync(':memory:')
db.exec('CREATE TABLE redemptions (id integer PRIMARY KEY)')
const resumeCommand = () => process.kill(process.ppid, 'SIGCONT')
let onAnswer = resumeCommand

async function redeem() {
  if (db.prepare('SELECT 1 FROM redemptions').get()) return 409
  await promisify(scrypt)('pin', 'salt', 8, { N: 16 })
  db.prepare('INSERT INTO redemptions DEFAULT VALUES').run()
  return 201
}

const server = createServer(async (request, response) => {
  const status = await redeem().catch(() => 500)
  onAnswer?.()
  onAnswer = undefined
  response.writeHead(status).end()
})
await once(server.listen(0, '127.0.0.1'), 'listening')
after(() => server.close())
process.on('exit', resumeCommand)

test('redeems a coupon', async () => {
  process.kill(process.ppid, 'SIGSTOP')
  db.exec('DELETE FROM redemptions')
  const response = await fetch(`http://127.0.0.1:${server.address().port}/redemptions`, { method: 'POST' })
  assert.equal(response.status, 201)
})
