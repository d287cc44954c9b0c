import type { ServerResponse } from 'node:http'

/**
 * Aborts when the client hangs up before its response is complete. A client that has only closed its sending side looks
 * the same and still reads the response, so use this only to drop work that is waiting its turn, and answer anyway.
 */
export function hangUpSignal(response: ServerResponse): AbortSignal {
  const { socket } = response.req
  if (socket.readableEnded || socket.destroyed) return AbortSignal.abort()
  const hungUp = new AbortController()
  const abort = (): void => hungUp.abort()
  socket.once('end', abort)
  response.once('close', () => {
    socket.off('end', abort)
    if (!response.writableEnded) abort()
  })
  return hungUp.signal
}
