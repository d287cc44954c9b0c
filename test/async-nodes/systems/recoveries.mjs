/** Systems whose one bug needs aimed actions or a fault in a recovery. Without `hasBug`, each is correct. */
import { defineAsyncScenario, role } from '../../../index.ts'
import { sleep } from '../support.ts'
import { call } from './http.mjs'

// These clients have no heartbeat, which is not the bug that they show.
const define = (roles, options = {}) =>
  defineAsyncScenario({ name: 'recovery', roles, maxSilenceMs: false, ...options })
const status = (code) => new Response('null', { status: code })
const ignore = () => {}

/** Serves `{ '/path': (body) => value or Response }`. */
function serveRoutes(node, routes) {
  node.serve(async (request) => {
    const text = await request.text()
    const result = await routes[new URL(request.url).pathname](text === '' ? undefined : JSON.parse(text))
    return result instanceof Response ? result : Response.json(result ?? null)
  })
}

async function retry(work, waitMs) {
  for (;;) {
    try {
      return await work()
    } catch {
      await sleep(waitMs)
    }
  }
}

function createMutex() {
  let last = Promise.resolve()
  return (work) => {
    const result = last.then(work)
    last = result.catch(ignore)
    return result
  }
}

function fencing(hasBug) {
  const locks = role({
    start(node) {
      let token = 0
      let untilMs = 0
      const acquire = () => {
        if (performance.now() < untilMs) return status(409)
        untilMs = performance.now() + 10_000
        return ++token
      }
      serveRoutes(node, { '/acquire': acquire, '/release': (given) => void (given === token && (untilMs = 0)) })
    },
  })
  const store = role({
    start(node) {
      const state = { list: [], fence: 0 }
      const fenced = (handle) => (body) => (!hasBug && body.token < state.fence ? status(409) : handle(body))
      serveRoutes(node, {
        '/get': fenced(({ token }) => Object.assign(state, { fence: token }).list),
        '/put': fenced(({ list }) => void (state.list = list)),
      })
      return state
    },
    read: ({ list }) => list,
  })
  const append = async (item) => {
    const token = await call('http://locks/acquire', {})
    const list = await call('http://store/get', { token })
    if (!list.includes(item)) await call('http://store/put', { token, list: [...list, item] })
    await call('http://locks/release', token).catch(ignore)
  }
  const worker = role({
    count: 2,
    start: createMutex,
    actions: {
      append(inTurn, draw) {
        const item = draw.unique()
        return inTurn(() => retry(() => append(item), 200))
      },
    },
  })
  return define({ locks, store, worker }, { actions: 12, exactlyOnce: (items) => items })
}

function toggle(hasBug) {
  const api = role({
    start(node) {
      const saved = { isOn: false, version: 0 }
      serveRoutes(node, {
        '/open': (epoch) => Object.assign(saved, { version: Math.max(saved.version, epoch) }).isOn,
        '/set': (body) => void ((hasBug || body.version > saved.version) && Object.assign(saved, body)),
      })
      return saved
    },
  })
  const tab = role({
    browser: 'default',
    page: './toggle.page.js',
    env: { VITE_HAS_BUG: `${hasBug}` },
    actions: { toggle: ({ document }) => document.querySelector('input').click() },
  })
  const showsSaved = ({ api: [saved], tab: tabs }) =>
    tabs.every(({ document }) => document.querySelector('input').checked === saved.isOn)
  return define({ api, tab }, { gateway: true, eventually: { showsSaved } })
}

function breaker(hasBug) {
  const prices = role({ start: (node) => serveRoutes(node, { '/price': () => 7 }) })
  const quote = async (state) => {
    const isProbe = state.failures >= 3
    if (isProbe && (state.isProbing || performance.now() < state.openUntilMs)) throw new Error('circuit open')
    state.isProbing ||= isProbe
    try {
      await call('http://prices/price')
      Object.assign(state, { failures: 0, isProbing: false })
    } catch (error) {
      if (++state.failures >= 3) state.openUntilMs = performance.now() + 5000
      if (isProbe && !hasBug) state.isProbing = false
      throw error
    }
  }
  const shop = role({ start: () => ({ failures: 0, openUntilMs: 0, isProbing: false }), actions: { quote } })
  return define({ prices, shop }, { gateway: true, mayFail: ({ message }) => message === 'circuit open' })
}

function registration(hasBug) {
  const registry = role({
    crashes: true,
    start(node) {
      const ids = new Set()
      serveRoutes(node, { '/register': (id) => void ids.add(id), '/beat': (id) => (ids.has(id) ? null : status(404)) })
      return ids
    },
  })
  const instance = role({
    count: 2,
    async start({ id }) {
      const register = () => call('http://registry/register', id)
      await retry(register, 1000)
      let isBeating = true
      setInterval(async () => {
        if (!isBeating || (await call('http://registry/beat', id).catch((error) => error.status)) !== 404) return
        isBeating = false
        isBeating = await register().then(
          () => true,
          () => !hasBug,
        )
      }, 10_000)
      return id
    },
  })
  const areListed = ({ registry: [ids], instance: instances }) => instances.every((id) => ids.has(id))
  return define({ registry, instance }, { actions: 0, gateway: true, eventually: { areListed } })
}

function invalidation(hasBug) {
  const origin = role({
    start(node) {
      const state = { values: { a: 0, b: 0 }, sockets: [] }
      node.listen((socket) => state.sockets.push(socket))
      serveRoutes(node, { '/get': (key) => state.values[key] })
      return state
    },
    actions: {
      write({ values, sockets }, draw) {
        const key = draw.pick(['a', 'b'])
        values[key] = draw.unique()
        for (const socket of sockets) socket.send(key)
      },
    },
  })
  const connect = (state) => {
    const invalidate = (key) => {
      state.cache.delete(key)
      state.epochs[key]++
    }
    const socket = new WebSocket('ws://origin')
    socket.onopen = () => (hasBug ? state.cache.clear() : ['a', 'b'].forEach(invalidate))
    socket.onmessage = ({ data }) => invalidate(data)
    socket.onclose = () => setTimeout(connect, 200, state)
    return state
  }
  const get = async ({ cache, epochs }, draw) => {
    const key = draw.pick(['a', 'b'])
    if (cache.has(key)) return
    const epoch = epochs[key]
    const value = await call('http://origin/get', key)
    if (epoch === epochs[key]) cache.set(key, value)
  }
  const edge = role({ count: 2, start: () => connect({ cache: new Map(), epochs: { a: 0, b: 0 } }), actions: { get } })
  const isFresh = ({ origin: [{ values }], edge: edges }) =>
    edges.every(({ cache }) => [...cache].every(([key, value]) => values[key] === value))
  return define({ origin, edge }, { eventually: { isFresh } })
}

function backOff(hasBug) {
  const feed = role({ start: (node) => node.listen((socket) => socket.send('hello')) })
  const connect = (earlierFailures) => {
    let failures = earlierFailures
    const socket = new WebSocket('ws://feed')
    socket.onmessage = () => (failures = 0)
    socket.onclose = () => {
      if (!hasBug || failures < 10) setTimeout(connect, Math.min(30_000, 1000 * 2 ** failures), failures + 1)
    }
  }
  return define({ feed, reader: role({ start: () => connect(0) }) }, { actions: 0 })
}

/** A server that closes a socket after 60 s without a message. `onPublish` gets each of its sockets at each action. */
export function heartbeat(hasBug, onPublish = ignore, beatMs = 30_000) {
  const feed = role({
    start(node) {
      const sockets = new Set()
      node.listen((socket) => {
        const idle = setTimeout(() => socket.close(), 60_000)
        sockets.add(socket)
        socket.on('message', () => idle.refresh())
        socket.on('close', () => sockets.delete(socket) && clearTimeout(idle))
      })
      return sockets
    },
    actions: {
      publish(sockets) {
        for (const socket of sockets) socket.send('news')
        for (const socket of sockets) onPublish(socket)
      },
    },
  })
  const connect = () => {
    const socket = new WebSocket('ws://feed')
    const beats = setInterval(() => socket.readyState === WebSocket.OPEN && socket.send('beat'), beatMs)
    socket.onmessage = () => hasBug && beats.refresh()
    socket.onclose = () => {
      clearInterval(beats)
      setTimeout(connect, 1000)
    }
  }
  return define({ feed, reader: role({ start: connect }) })
}

function handshake(hasBug) {
  const hub = role({
    start(node) {
      const state = { isSubscribed: false, latest: 0 }
      node.listen((socket) =>
        socket.on('message', (text) => {
          const { type, isSubscribed, number } = JSON.parse(text)
          if (number > state.latest) Object.assign(state, { isSubscribed, latest: number })
          if (type === 'hello') socket.send(JSON.stringify({ type: 'welcome' }))
        }),
      )
      return state
    },
  })
  const send = (app, type) => app.socket.send(JSON.stringify({ type, isSubscribed: app.wants, number: ++app.sent }))
  const connect = (app) => {
    Object.assign(app, { socket: new WebSocket('ws://hub'), isWelcome: false })
    app.socket.onopen = () => send(app, 'hello')
    app.socket.onmessage = () => {
      app.isWelcome = true
      // The bug is only in a reconnection, which takes the state of its greeting for the current one.
      if (!hasBug || app.connections === 0) send(app, 'set')
      app.connections++
    }
    app.socket.onclose = () => setTimeout(connect, 5000, Object.assign(app, { isWelcome: false }))
    return app
  }
  const want = (wants) => (app) => {
    if (app.wants === wants) return
    app.wants = wants
    if (app.isWelcome) send(app, 'set')
  }
  const app = role({
    start: () => connect({ wants: true, sent: 0, connections: 0 }),
    actions: { unsubscribe: want(false), look: ignore, subscribe: want(true) },
  })
  const isAsAsked = ({ hub: [{ isSubscribed }], app: [{ wants }] }) => isSubscribed === wants
  return define({ hub, app }, { eventually: { isAsAsked } })
}

function quorum(hasBug) {
  const replica = role({
    count: 3,
    start(node) {
      let stored = { version: 0, list: [] }
      serveRoutes(node, {
        '/read': () => stored,
        '/write': (given) => (given.version > stored.version ? void (stored = given) : status(409)),
      })
    },
  })
  const askMajority = (path, body) => {
    const [first, second, third] = [1, 2, 3].map((number) => call(`http://replica${number}${path}`, body))
    return Promise.any([Promise.all([first, second]), Promise.all([second, third]), Promise.all([first, third])])
  }
  const append = async (writer, item) => {
    const [latest] = (await askMajority('/read')).sort((a, b) => b.version - a.version)
    writer.hasLost ||= writer.acknowledged.some((one) => !latest.list.includes(one))
    writer.version = Math.max(latest.version, hasBug ? 0 : writer.version) + 1
    await askMajority('/write', { version: writer.version, list: [...latest.list, item] })
    writer.acknowledged.push(item)
  }
  const writer = role({
    start: () => ({ version: 0, acknowledged: [], hasLost: false }),
    actions: { append: (state, draw) => append(state, draw.unique()) },
  })
  const keepsItems = ({ writer: [state] }) => state?.hasLost !== true
  const mayFail = (error) => error instanceof AggregateError
  return define({ replica, writer }, { actions: 12, timeoutMs: 3_600_000, mayFail, always: { keepsItems } })
}

/** All writes come from one line, and only the rare pair of a snapshot must be in order. */
function snapshot(hasBug) {
  const saveAll = async (storage, entries) => {
    for (const [key, value] of entries) await storage.set(key, value)
  }
  const log = role({
    crashes: true,
    async start({ storage }) {
      const [count = 0, first = 0, snapshotAt = 0] = await Promise.all(['count', 'first', 'snapshot'].map(storage.get))
      if (first > snapshotAt) throw new Error('the log begins after its snapshot')
      return { storage, count, inTurn: createMutex() }
    },
    actions: {
      append: (state) =>
        state.inTurn(() => {
          const count = ++state.count
          const compaction = count % 16 === 0 ? (hasBug ? ['first', 'snapshot'] : ['snapshot', 'first']) : []
          const keys = ['entry', 'term', 'vote', 'count', ...compaction]
          return saveAll(
            state.storage,
            keys.map((key) => [key, count]),
          )
        }),
    },
  })
  return define({ log })
}

function overlap(hasBug) {
  const api = role({
    start(node) {
      let version = 0
      serveRoutes(node, { '/load': () => ++version })
    },
  })
  const load = async (view) => {
    const version = await call('http://api/load')
    view.newest = Math.max(view.newest, version)
    view.shown = hasBug ? version : view.newest
  }
  const app = role({ count: 3, start: () => ({ shown: 0, newest: 0 }), actions: { load } })
  const showsNewest = ({ app: views }) => views.every(({ shown, newest }) => shown === newest)
  return define({ api, app }, { eventually: { showsNewest } })
}

/** Each entry has the property that fails, and the system. */
export const RECOVERIES = {
  'a store ignores the fencing token': ['exactly once', fencing],
  "a page's write arrives after its successor": ['showsSaved', toggle],
  'a failed probe leaves a circuit open': ['actions succeed again', breaker],
  'an instance registers again only once': ['areListed', registration],
  'a cache keeps a fill that has outlasted a reconnection': ['isFresh', invalidation],
  'a client gives up after three minutes': ['connections settle', backOff],
  'each message postpones the heartbeat': ['connections settle', heartbeat],
  'a change before the reply to a greeting is not sent': ['isAsAsked', handshake],
  'the version of a write that reached a minority is used again': ['keepsItems', quorum],
  'two rare writes are in the wrong order': ['no machine throws', snapshot],
  'an action is overtaken by the next one of its node': ['showsNewest', overlap],
}
