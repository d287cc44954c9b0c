import { role } from '../../../index.ts'

export const TIMEOUT_MS = 3000

/** One JSON request with a timeout. It throws on any status but 2xx. */
export async function call(url, body = undefined) {
  const init = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }
  const response = await fetch(url, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS) })
  const text = await response.text()
  if (!response.ok) throw Object.assign(new Error(`HTTP ${response.status}`), { status: response.status })
  return JSON.parse(text)
}

/** Answers every request but one for `/expired`, and sends a heartbeat to every socket. */
export const api = role({
  start(node) {
    node.serve(({ url }) => Response.json(1, { status: url.endsWith('/expired') ? 401 : 200 }))
    node.listen((socket) => {
      const heartbeat = setInterval(() => socket.send('heartbeat'), 10_000)
      socket.on('close', () => clearInterval(heartbeat))
    })
  },
})
