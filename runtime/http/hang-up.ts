import type { ServerResponse } from 'node:http'

/**
 * Calls back once if the client hangs up before its response is complete. A client that has only closed its sending side looks
 * the same and still reads the response, so use this only to drop work that is waiting its turn, and answer anyway.
 */
export function onHangUp(response: ServerResponse, callback: () => void): void {
  const { socket } = response.req
  if (socket.readableEnded || socket.destroyed) return callback()
  socket.once('end', callback)
  response.once('close', () => {
    socket.off('end', callback)
    if (!response.writableEnded && !socket.readableEnded) callback()
  })
}

/** `onHangUp` as a signal, which is slower to create. */
export function hangUpSignal(response: ServerResponse): AbortSignal {
  const hungUp = new AbortController()
  onHangUp(response, () => hungUp.abort())
  return hungUp.signal
}
