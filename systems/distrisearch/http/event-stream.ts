import type { HttpExchange } from '../../../runtime/http/routes.ts'
import type { Desk } from '../files/desk.ts'
import { shownEvent } from './shown.ts'
import type { Sessions } from '../access/sessions.ts'

/** Keeps proxies from closing an idle connection. */
const KEEPALIVE_MS = 15_000
/** A client that falls this far behind is disconnected. */
const MAX_BUFFERED_BYTES = 1 << 20

/** Streams the cluster's events as server-sent events until the client disconnects. */
export function streamEvents(desk: Desk, sessions: Sessions, { request, response }: HttpExchange): Promise<undefined> {
  response.writeHead(200, {
    'content-type': 'text/event-stream',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  })
  if (request.method === 'HEAD') {
    response.end()
    return Promise.resolve(undefined)
  }
  response.write(': events follow as they happen\n\n')
  let [queued, isFlushing] = ['', false]
  // Events name private files, so each batch waits for a check of the login that began after its events.
  const flush = async (): Promise<void> => {
    isFlushing = true
    while (queued !== '' && !response.destroyed) {
      const batch = queued
      queued = ''
      if (await sessions.isStillValid(request).catch(() => false)) response.write(batch)
      else response.destroy()
    }
    isFlushing = false
  }
  const stopListening = desk.listen((event) => {
    const [name, data] = shownEvent(event)
    queued += `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`
    if (response.writableLength + queued.length > MAX_BUFFERED_BYTES) response.destroy()
    else if (!isFlushing) void flush()
  })
  const keepalive = setInterval(() => response.write(':\n\n'), KEEPALIVE_MS)
  return new Promise((resolve) => {
    response.once('close', () => {
      clearInterval(keepalive)
      stopListening()
      resolve(undefined)
    })
  })
}
