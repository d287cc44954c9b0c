import { writeFile } from 'node:fs/promises'
import { WebSocketServer } from 'ws'
import { startServer } from '../../../bench/async/project/todo.mjs'

const storage = { get: () => undefined, set: (key, value) => writeFile(key, JSON.stringify(value), { flush: true }) }
const server = await startServer(storage, process.env.FLAW)
new WebSocketServer({ port: 3000 }).on('connection', server.accept)
