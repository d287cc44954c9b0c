import { connect, createServer } from 'node:net'

process.on('exit', (code) => console.log('exit', code))
const server = createServer().listen(0, '127.0.0.1', () => {
  const { port } = server.address()
  server.close(() => connect(port, '127.0.0.1'))
})
