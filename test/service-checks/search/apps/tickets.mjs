// Keeps its state in memory. Setting FIX removes the bugs.
import { createServer } from 'node:http'
import { setImmediate as tick } from 'node:timers/promises'

const { ANNOUNCE, FIX } = process.env
const tickets = []
let seats = 10
const checked = ({ ok }) => (ok ? undefined : Promise.reject(new Error('the bank has failed')))
const deliver = () => fetch('http://bank/mail', { method: 'PUT' }).then(checked).catch(deliver)

if (ANNOUNCE) for (const path of ['starts', 'charges']) await fetch(`http://bank/${path}`, { method: 'POST' })

const routes = {
  '/state': () => ({ seats, tickets }),
  '/book': async () => {
    const left = seats
    await tick()
    await tick()
    seats = (FIX ? seats : left) - 1
    tickets.push({ code: Math.random().toString(36), at: new Date() })
  },
  '/pay': async () => {
    const headers = FIX ? { 'idempotency-key': 'order' } : {}
    await fetch('http://bank/charges', { method: 'POST', headers, body: '{"note":"<script>"}' }).then(checked)
  },
  '/notify': () => void fetch('http://bank/mail', { method: 'POST' }),
  '/queue': () => void setTimeout(deliver, 100),
  '/claim': async () => {
    const won = seats > 0
    await tick()
    await tick()
    seats = 0
    return { won }
  },
  '/quote': () => fetch('http://bank/quotes', { method: 'POST' }).then(routes['/pay']),
  '/graphql': () => ({ code: 'SOLD_OUT' }),
}

createServer(async ({ url }, response) => {
  try {
    response.end(JSON.stringify((await routes[url]()) ?? {}))
  } catch {
    response.writeHead(500).end()
  }
}).listen(80)
