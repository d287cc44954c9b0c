import type { Duplex } from 'node:stream'

const CLOSE_WITHIN_MS = 2_000

/** Writes an HTTP error to a raw socket, and closes it once the client finishes sending or times out. */
export function closeWithError(socket: Duplex, status: string, error: string): void {
  const body = `${JSON.stringify({ error })}\n`
  const head = [
    `HTTP/1.1 ${status}`,
    'content-type: application/json',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
  ]
  socket.end([...head, '', body].join('\r\n'))
  socket.once('end', () => socket.destroy())
  setTimeout(() => socket.destroy(), CLOSE_WITHIN_MS).unref()
}
