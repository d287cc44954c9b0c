// POST /ID writes two rows in one transaction, with the library named by LIB.
import { createServer } from 'node:http'
import { libraries } from './libraries.mjs'
const transaction = await libraries[process.env.LIB]()
let pending = 0
createServer(async (request, response) => {
  const id = request.url.slice(1)
  if (id === 'pending') return response.end(`${pending}`)
  pending++
  await transaction(async (query) => {
    await query(`INSERT INTO entries VALUES ('${id}', -1)`)
    if (id.startsWith('abort')) throw new Error('aborted')
    if (id.startsWith('slow')) await query('SELECT pg_sleep(1)')
    await query(`INSERT INTO entries VALUES ('${id}', 1)`)
  }).then(
    () => response.end('ok'),
    (error) => response.writeHead(500).end(error.message),
  )
  pending--
}).listen(3000)
