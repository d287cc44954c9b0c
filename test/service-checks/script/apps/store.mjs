import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { hostname } from 'node:os'

const log = openSync('ids', 'a')
let count = readFileSync('ids').length

const server = createServer((request, response) => {
  if (request.url === '/hang') return
  if (request.method === 'POST') {
    appendFileSync(log, '.')
    if (process.env.SYNC) fsyncSync(log)
    count++
  }
  response.end(request.url === '/host' ? hostname() : String(count))
})

setTimeout(() => server.listen(80, 'localhost', () => console.log('listening')), Number(process.env.BOOT_MS ?? 0))
process.on('SIGTERM', () => {
  console.log('stopping')
  process.exit(0)
})
