import { createServer } from 'node:net'

createServer((socket) => socket.on('error', () => {}).resume()).listen(9000)
