import { createServer } from 'node:http'

const server = createServer().listen(0, '127.0.0.1', () => process.kill(process.pid))
process.once('SIGTERM', () => {
  console.log('closing')
  server.close(() => console.log('closed'))
})
process.on('exit', (code) => console.log('exit', code))
