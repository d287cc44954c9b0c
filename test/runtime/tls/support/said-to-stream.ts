import { connect, type ConnectionOptions } from 'node:tls'
import { until } from '../../host/support/hosted.ts'

/** Opens a stream as a peer would, and returns everything received until the connection closes. */
export async function saidToStream(port: number, options: ConnectionOptions = {}): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...options })
  socket.on('error', () => undefined)
  let text = ''
  socket.on('data', (chunk: Buffer) => (text += chunk.toString()))
  socket.write(Uint8Array.of(0, 0, 0, 1, 1))
  await until(() => socket.closed)
  return text
}
