import { once } from 'node:events'
import { constants, openSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'
import { word } from './word.ts'

const require = createRequire(import.meta.url)
console.log(import.meta.url, import.meta.dirname, fileURLToPath(import.meta.url), process.argv[1])
console.log(resolve('data'), pathToFileURL('/app/service.mjs').href, word, new Error('here').stack)
console.log(readFileSync(new URL('./word.ts', import.meta.url)).length, require('./package.json').type, require('own'))
writeFileSync(openSync('made.cjs', constants.O_CREAT | constants.O_WRONLY), 'console.log(__filename)')
await import(pathToFileURL('made.cjs').href)
await once(new Worker(new URL('./made.cjs', import.meta.url)), 'exit')
createServer((_request, response) => response.end(String(Math.random()))).listen(80)
