/** Ordinary bugs that need a fault of production, each with its correct twin. None sets an option about faults. */
import { defineAsyncScenario, role } from '../../../index.ts'

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
const post = (body) => fetch('http://server/notes', { method: 'POST', body, signal: AbortSignal.timeout(5000) })
const define = (roles, options) => defineAsyncScenario({ name: 'defaults', roles, actions: 8, ...options })
const ONCE = { exactlyOnce: (notes) => notes }

const memoryServer = role({
  start(node) {
    const notes = new Set()
    node.serve(async (request) => (notes.add(await request.text()), new Response('ok')))
    return notes
  },
  read: (notes) => [...notes].sort(),
})

const client = (checksStatus = true) =>
  role({
    start: () => ({}),
    actions: {
      async save(_client, draw) {
        const response = await post(draw.unique())
        if (checksStatus && !response.ok) throw new Error(`not saved: ${response.status}`)
      },
    },
  })

function ignoredStatus(hasBug, options) {
  return define({ server: memoryServer, client: client(!hasBug) }, { ...ONCE, ...options })
}

function noHeartbeat(hasBug, options) {
  const server = role({
    start(node) {
      const items = []
      const sockets = new Set()
      const broadcast = (text) => sockets.forEach((socket) => socket.send(text))
      setInterval(() => broadcast('beat'), 10_000)
      node.listen((socket) => {
        sockets.add(socket)
        socket.on('close', () => sockets.delete(socket))
        for (const item of items) socket.send(item)
      })
      return { items, broadcast }
    },
    actions: {
      publish({ items, broadcast }, draw) {
        items.push(draw.unique())
        broadcast(items.at(-1))
      },
    },
    read: ({ items }) => items.toSorted(),
  })
  const connect = (items) => {
    const socket = new WebSocket('ws://server')
    let timer
    const reconnect = () => {
      clearTimeout(timer)
      socket.onclose = socket.onmessage = null
      socket.close()
      setTimeout(connect, 500, items)
    }
    const watch = () => {
      clearTimeout(timer)
      if (!hasBug) timer = setTimeout(reconnect, 25_000)
    }
    socket.onmessage = ({ data }) => (watch(), data !== 'beat' && items.add(data))
    socket.onclose = reconnect
    watch()
    return items
  }
  const reader = role({ start: () => connect(new Set()), read: (items) => [...items].sort() })
  return define({ server, reader }, options)
}

function storingServer(store, crashes) {
  return role({
    crashes,
    async start(node) {
      const notes = new Set((await node.storage.list()).map(([note]) => note))
      node.serve(async (request) => {
        const note = await request.text()
        await store(node.storage, note)
        notes.add(note)
        return new Response('ok')
      })
      return notes
    },
    read: (notes) => [...notes].sort(),
  })
}

function earlyAnswer(hasBug, { crashes, ...options } = {}) {
  const store = (storage, note) =>
    hasBug ? void sleep(1000).then(() => storage.set(note, true)) : storage.set(note, true)
  return define({ server: storingServer(store, crashes), client: client() }, { ...ONCE, ...options })
}

function swallowedFullDisk(hasBug, options) {
  const server = role({
    async start(node) {
      const notes = new Set((await node.storage.list()).map(([note]) => note))
      node.serve(async (request) => {
        const note = await request.text()
        const storing = node.storage.set(note, true).then(() => notes.add(note))
        await (hasBug ? storing.catch(() => {}) : storing)
        return new Response('ok')
      })
      return notes
    },
    read: (notes) => [...notes].sort(),
  })
  return define({ server, client: client() }, { ...ONCE, ...options })
}

function swallowedFullStorage(hasBug, options) {
  const load = () => JSON.parse(localStorage.getItem('notes') ?? '[]')
  const save = (_tab, draw) => {
    try {
      localStorage.setItem('notes', JSON.stringify([...load(), draw.unique()]))
    } catch (error) {
      if (!hasBug) throw error
    }
  }
  const tab = role({ browser: 'default', start: () => ({}), actions: { save }, read: load })
  return define({ tab }, { ...ONCE, ...options })
}

/** The form stays locked for as long as its request hangs, and nothing else shows that. */
export function hangingRequest(hasBug, { keepalive, browser, ...options } = {}) {
  const save = (form, draw) => {
    if (form.isSaving) return
    form.isSaving = true
    const signal = hasBug ? undefined : AbortSignal.timeout(5000)
    void fetch('http://server/notes', { method: 'POST', body: draw.unique(), signal, keepalive })
      .catch(() => {})
      .finally(() => (form.isSaving = false))
  }
  const server = role({ start: (node) => node.serve(() => new Response('ok')) })
  return define({ server, client: role({ browser, start: () => ({ isSaving: false }), actions: { save } }) }, options)
}

/** The summary of each bug's failure, the options of a deployment that cannot have it, and its scenario. */
export const DEFAULT_BUGS = {
  'a client that ignores the status': [/is lost/, { gateway: false }, ignoredStatus],
  'a WebSocket without a heartbeat': [/waits on a dead connection/, { maxSilenceMs: false }, noHeartbeat],
  'a server that answers before it stores': [/is lost/, { crashes: false }, earlyAnswer],
  'a server that ignores a full disk': [/is lost/, { faults: { without: ['disk-full'] } }, swallowedFullDisk],
  'a tab that ignores a full storage': [/is lost/, { faults: { without: ['storage-full'] } }, swallowedFullStorage],
  'a request without a timeout': [/waits on a dead connection/, { maxSilenceMs: false }, hangingRequest],
}
