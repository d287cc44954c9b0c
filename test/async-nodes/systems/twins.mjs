/** Clients with one bug each. Without `hasBug`, each is its correct twin. */
import { defineAsyncScenario, role } from '../../../index.ts'
import { sleep } from '../support.ts'
import { api, call } from './http.mjs'

const ignore = () => {}
const work = () => call('http://api/work', {})
const define = (client, options = {}) =>
  defineAsyncScenario({
    name: 'twin',
    roles: { api, client: role({ actions: { work }, ...client }) },
    actions: 6,
    // Most of these clients have no heartbeat, which is not the bug that they show.
    maxSilenceMs: false,
    ...options,
  })

function poll(path, everyMs, endsAtError) {
  const again = () => setTimeout(poll, everyMs, path, everyMs, endsAtError)
  call(`http://api${path}`).then(again, () => endsAtError || again())
}

function connect(path, reconnects) {
  new WebSocket(`ws://api${path}`).onclose = () => reconnects && setTimeout(connect, 1000, path, reconnects)
}

const polling = (everyMs, other) => (hasBug) =>
  define({
    start() {
      poll('/flags?topic=news', everyMs, hasBug)
      other?.()
    },
  })

const connected = (other) => (hasBug) =>
  define({
    start() {
      connect('/alerts?topic=news', !hasBug)
      other()
    },
  })

const pollingTab = (everyMs) => (hasBug) =>
  define({
    browser: 'default',
    start() {
      let loops = 0
      async function loop() {
        await fetch('/unread').catch(ignore)
        setTimeout(loop, everyMs)
      }
      const begin = () => (hasBug || loops++ === 0) && loop()
      addEventListener('online', begin)
      void begin()
    },
  })

/** A seat can be taken by design. The bug keeps the error of a failed request, which `toError` may wrap. */
const booking = (toError) => (hasBug) => {
  const seats = role({
    start(node) {
      const taken = new Set()
      node.serve(async (request) => {
        const seat = await request.text()
        const isTaken = seat !== '' && taken.has(seat)
        taken.add(seat)
        return Response.json(1, { status: isTaken ? 409 : 200 })
      })
    },
  })
  const start = () => {
    let config
    const load = () =>
      call('http://api/config').catch((error) => {
        if (!hasBug) config = undefined
        throw toError(error)
      })
    return (seat) => (config ??= load()).then(() => call('http://api', seat))
  }
  const client = role({ start, actions: { book: (book, draw) => book(draw.integer(1, 100)) } })
  const mayFail = ({ status }) => status === 409 || status === 401
  return defineAsyncScenario({ name: 'twin', roles: { api: seats, client }, mayFail })
}

const watchingSilence = (client) => (hasBug) =>
  define(
    {
      ...client,
      start: function open() {
        const socket = new WebSocket('ws://api')
        let silence
        const reconnect = () => {
          clearTimeout(silence)
          socket.onclose = socket.onmessage = null
          socket.close()
          setTimeout(open, 500)
        }
        const watch = () => {
          clearTimeout(silence)
          silence = setTimeout(hasBug ? () => socket.close() : reconnect, 25_000)
        }
        Object.assign(socket, { onclose: reconnect, onmessage: watch })
        watch()
      },
    },
    { maxSilenceMs: 60_000 },
  )

/** The bug is a request that nothing aborts, even if its caller has given up. */
const abandoning = (start, waitFor) => (hasBug) => {
  const request = (signal) => fetch('http://api/slow', { signal }).then((response) => response.text())
  const ask = () => (hasBug ? waitFor(request()) : request(AbortSignal.timeout(5000)))
  return define({ start: () => start(ask), actions: { use: (use) => use() } }, { maxSilenceMs: 60_000, actions: 4 })
}

const withFallback = (everyMs) => (hasBug) =>
  define({
    start() {
      const fallBack = () => setInterval(() => call('http://api/value').catch(ignore), everyMs)
      new WebSocket('ws://api').onclose = hasBug
        ? () => setTimeout(() => call('http://api/value').catch(ignore), 20_000)
        : fallBack
    },
  })

function retryingBesidePoll(hasBug) {
  const renew = (path) => call(`http://api${path}`).catch(() => setTimeout(renew, 5000, hasBug ? '/expired' : path))
  return define({ start: () => void (poll('/flags', 5000), renew('/session')) })
}

/** Each case has the summary of its violation, and its scenario. */
export const TWINS = {
  'a poll every 30 s ends': [/stopped polling GET \/flags of api/, polling(30_000)],
  'a poll every 5 minutes ends': [/stopped polling GET \/flags of api/, polling(300_000)],
  'a poll ends beside another': [/stopped polling GET \/flags of api/, polling(5000, () => poll('/other', 20_000))],
  'a poll ends beside one of the same path': [
    /stopped polling GET \/flags\?topic=news/,
    polling(10_000, () => poll('/flags?topic=sport', 10_000)),
  ],
  'a poll ends beside a socket': [/stopped polling GET \/flags/, polling(10_000, () => connect('/chat', true))],
  'a socket stays closed beside another': [/lost a connection \(GET \/alerts/, connected(() => connect('/chat', true))],
  'a socket stays closed beside one of the same path': [
    /lost a connection \(GET \/alerts/,
    connected(() => connect('/alerts?topic=sport', true)),
  ],
  'a socket stays closed beside a poll': [/lost a connection \(GET \/alerts/, connected(() => poll('/other', 5000))],
  'a failing request is retried beside a fast poll': [/keeps retrying GET \/expired of api/, retryingBesidePoll],
  'a socket has no fallback to a poll every minute': [/does not reconnect/, withFallback(60_000)],
  'a socket has no fallback to a poll every 5 minutes': [/does not reconnect/, withFallback(300_000)],
  'each online event adds a poll every 15 s': [/timers pile up on client/, pollingTab(15_000)],
  'each online event adds a poll every 2 minutes': [/timers pile up on client/, pollingTab(120_000)],
  'a network error lasts beside an accepted one': [/book on client never succeeds again/, booking((error) => error)],
  'an accepted error lasts beside another': [
    /book on client never succeeds again: signed out/,
    booking(() => Object.assign(new Error('signed out'), { status: 401 })),
  ],
  'a node waits for the close event of a dead socket': [/for the close event/, watchingSilence({})],
  'a tab waits for the close event of a dead socket': [/for the close event/, watchingSilence({ browser: 'default' })],
  'an action waits for a dead request': [
    /on a dead connection/,
    abandoning(
      (ask) => ask,
      (response) => Promise.race([response, sleep(5000)]),
    ),
  ],
  'a queue waits for a dead request': [
    /on a dead connection/,
    abandoning(
      (ask) => {
        let tail = Promise.resolve()
        return () => void (tail = tail.then(ask).catch(() => sleep(1000)))
      },
      (response) => response,
    ),
  ],
  'a tab waits for a dead request, where a beacon would do': [
    /on a dead connection/,
    (hasBug) => {
      const report = hasBug ? () => fetch('/report', { method: 'POST' }) : () => navigator.sendBeacon('/report', '{}')
      return define({ browser: 'default', start: ignore, actions: { report } }, { maxSilenceMs: 60_000 })
    },
  ],
}
