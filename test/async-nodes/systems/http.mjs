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

/** Answers every request, and sends a heartbeat to every socket. */
export const api = role({
  start(node) {
    node.serve(() => Response.json(1))
    node.listen((socket) => {
      const heartbeat = setInterval(() => socket.send('heartbeat'), 10_000)
      socket.on('close', () => clearInterval(heartbeat))
    })
  },
})
