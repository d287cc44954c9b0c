const assert = require('node:assert')
const { once } = require('node:events')
const { request } = require('node:http')
const { pool, server } = require('./server.cjs')

const { before, after, beforeAll = before, afterAll = after, it } = globalThis.it ? globalThis : require('node:test')

async function post(path) {
  const headers = { 'x-api-key': process.env.VENUE_API_KEY }
  const options = { host: '127.0.0.1', port: server.address().port, path, method: 'POST', headers, agent: false }
  const [response] = await once(request(options).end(), 'response')
  return response.resume().statusCode
}

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
afterAll(() => {
  server.close()
  return pool.end()
})
it('books a seat', async () => assert.equal(await post('/seats'), 201))
it('claims a name', async () => assert.equal(await post('/names'), 201))
