// The application declares a unique index, which the tests drop with their collection unless KEEP=1.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { after, test } from 'node:test'
import express from 'express'
import { MongoClient } from 'mongodb'

const client = await MongoClient.connect(process.env.DATABASE_URL)
const accounts = client.db('dropped').collection('accounts')
await accounts.createIndex({ email: 1 }, { unique: true })

function logged(start) {
  // oxlint-disable-next-line unicorn/no-thenable -- like a query of Mongoose, it begins when it is awaited
  return { then: (resolve, reject) => start().then(resolve, reject) }
}

async function signUp({ email }) {
  if (await logged(accounts.findOne.bind(accounts, { email }))) return 409
  await accounts.insertOne({ email })
  return 200
}

const app = express().use(express.json())
app.post('/accounts', async ({ body }, response) =>
  response.sendStatus(await signUp(body).catch(({ code }) => (code === 11000 ? 409 : 500))),
)
const server = app.listen(0, '127.0.0.1')
await once(server, 'listening')
after(() => Promise.all([client.close(), server.close().closeAllConnections()]))

test('signs up', async () => {
  await (process.env.KEEP ? accounts.deleteMany() : accounts.drop())
  const { status } = await fetch(`http://127.0.0.1:${server.address().port}/accounts`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ email: 'ann@example.com' }),
  })
  assert.equal(status, 200)
})
