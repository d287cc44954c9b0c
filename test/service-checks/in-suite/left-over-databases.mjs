// Earlier tests have left their databases open, and a request writes to a second database from a timer.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { DatabaseSync } from 'node:sqlite'
import { after, test } from 'node:test'

function open(table, onRead = () => {}) {
  const db = new DatabaseSync(':memory:')
  // Petrel reads each row through this function, on the database and on its copy.
  db.function('quote', (value) => {
    onRead()
    return String(value)
  })
  db.exec(`CREATE TABLE ${table} (id integer PRIMARY KEY); INSERT INTO ${table} DEFAULT VALUES`)
  return db
}

let readsOfLeftOver = 0
const leftOver = open('orders', () => readsOfLeftOver++)
const orders = open('orders')
const invoices = open('invoices')

const server = createServer((request, response) => {
  try {
    orders.exec('INSERT INTO orders DEFAULT VALUES')
    setTimeout(() => invoices.exec('INSERT INTO invoices DEFAULT VALUES'), 30_000).unref()
  } catch {
    response.statusCode = 500
  }
  response.end()
})
await once(server.listen(0, '127.0.0.1'), 'listening')
after(() => {
  server.close()
  leftOver.close()
  console.log(`reads of the left-over database: ${readsOfLeftOver}`)
})

test('orders', async () => {
  const response = await fetch(`http://127.0.0.1:${server.address().port}/orders`, { method: 'POST' })
  assert.equal(response.status, 200)
})
