/** A plain TCP echo server, the baseline for the runtime benchmarks. It exits with its parent process. */
import { createServer } from 'node:net'

const server = createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => undefined)
  socket.pipe(socket)
})
server.listen(0, '127.0.0.1', () => process.send!((server.address() as { readonly port: number }).port))
process.once('disconnect', () => process.exit())
