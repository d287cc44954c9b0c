// Most routes can charge twice, each for another reason.
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

const { BANK = 'store', VERSION = 'old', KEEP_ALIVE } = process.env
const charge = (init) => fetch(`http://${BANK}/charges/${crypto.randomUUID()}`, { method: 'POST', ...init })
const ignore = () => {}
const read = async (paths) => {
  for (const path of paths) await (await fetch(`http://store/${path}`)).text()
}
/** A poll whose timer is always pending. */
const remind = () =>
  read('a')
    .catch(ignore)
    .then(() => sleep(60_000))
    .then(remind)
let isConnected = false

const routes = {
  '/once': charge,
  '/retry': () => charge().catch(() => charge()),
  '/long': () => read('abcdefghijklmnopqrstuvwxyz').then(routes['/retry']),
  '/poll': () => read('a'.repeat(20)),
  '/read': () => read('a'),
  '/timeout': () => charge({ signal: AbortSignal.timeout(7000) }).catch(({ name }) => console.log(name)),
  '/fallback': () => read('a').catch(routes['/retry']),
  '/status': async () => (await charge()).ok || charge(),
  '/background': () => void sleep(100).then(charge).catch(ignore),
  '/backoff': () => charge().catch(() => void sleep(15_000).then(charge).catch(ignore)),
  '/reminder': () => void remind(),
  '/crash': () => void setTimeout(() => null.length, 100),
  '/exit': () => void setTimeout(() => process.exit(1), 100),
  '/version': () => VERSION,
  '/connected': () => String(isConnected),
  '/subscribe': () =>
    new Promise((resolve) => {
      connect({ host: 'store', port: 80, keepAlive: Boolean(KEEP_ALIVE), keepAliveInitialDelay: 2000 })
        .on('connect', () => resolve((isConnected = true)))
        .on('error', () => (isConnected = false))
    }),
}

createServer(async ({ url }, response) => {
  if (!(url in routes)) return response.writeHead(url === '/admin' ? 403 : 404).end()
  try {
    const result = await routes[url]()
    return response.end(typeof result === 'string' ? result : '')
  } catch {
    return response.writeHead(500).end()
  }
}).listen(80)
