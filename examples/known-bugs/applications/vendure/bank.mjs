import { createServer } from 'node:http'

createServer((request, response) => request.resume().on('end', () => response.end('{}'))).listen(3000, '127.0.0.1')
