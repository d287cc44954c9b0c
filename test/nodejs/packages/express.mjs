// Each server stores writes and forwards them to its peers.
import { hostname } from 'node:os'
import express from 'express'

const peers = ['n1', 'n2', 'n3'].filter((name) => name !== hostname())
const values = new Map()
const app = express()
app.use(express.json())
app.get('/:key', (request, response) => response.json(values.get(request.params.key) ?? null))
app.put('/:key', (request, response, next) => {
  const { value, copied } = request.body
  values.set(request.params.key, value)
  const told = copied ? [] : peers.map((peer) => tell(peer, request.path, value))
  Promise.allSettled(told).then(() => response.json(value), next)
})
app.listen(3000)

async function tell(peer, path, value) {
  const headers = { 'content-type': 'application/json' }
  const body = JSON.stringify({ value, copied: true })
  await fetch(`http://${peer}:3000${path}`, { method: 'PUT', headers, body, signal: AbortSignal.timeout(100) })
}
