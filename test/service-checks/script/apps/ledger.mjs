import { appendFileSync, fsyncSync, openSync, statSync } from 'node:fs'
import { createServer } from 'node:http'

const files = ['debits', 'credits'].map((name) => openSync(name, 'a'))

createServer((request, response) => {
  if (request.method === 'POST')
    for (const file of files) {
      appendFileSync(file, '.')
      fsyncSync(file)
    }
  response.end(`${statSync('debits').size} ${statSync('credits').size}`)
}).listen(80)
