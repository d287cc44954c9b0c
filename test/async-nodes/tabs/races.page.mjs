// Small races between two tabs. This file runs unchanged in the model and in Chromium, and lists the outcomes that it sees.
const ROUNDS = 10
const seen = new Set()
const saw = (race, outcome) => void seen.add(`${race}: ${outcome}`)
/** A state that lasts, which the test in Chromium can wait for. */
const state = (name, value) => [`${name}: ${value}`]
const channel = new BroadcastChannel('races')
const events = []
let isFrozen = false

function log(event) {
  events.push(event)
  localStorage.events = events.join(' ')
}

export const actions = {
  async count() {
    for (let round = 0; round < ROUNDS; round++)
      await navigator.locks.request('counter', () => void (localStorage.count = Number(localStorage.count ?? 0) + 1))
  },
  readCount: () =>
    state('a counter under a lock', Number(localStorage.count) === 2 * ROUNDS ? 'right' : 'lost updates'),

  listen() {
    const compare = (round) => ['older', 'same', 'newer'][1 + Math.sign(Number(localStorage.round ?? -1) - round)]
    let last = -1
    compare(0)
    addEventListener('storage', ({ newValue }) => saw('the value during a storage event', compare(Number(newValue))))
    channel.addEventListener('message', ({ data }) => {
      saw('a write, when the message after it arrives', compare(data))
      saw('the messages of one tab', data > last ? 'in order' : 'out of order')
      last = data
    })
  },
  writeAndPost() {
    for (let round = 0; round < ROUNDS; round++) {
      localStorage.round = round
      channel.postMessage(round)
    }
  },

  /** Prepares the tab that will get a fault. */
  async hold() {
    sessionStorage.mark = 'kept'
    for (const type of ['beforeunload', 'pagehide', 'unload', 'online', 'offline'])
      addEventListener(type, () => log(type))
    document.addEventListener('visibilitychange', () => log(document.visibilityState))
    for (const type of ['freeze', 'resume'])
      document.addEventListener(type, () => {
        isFrozen = type === 'freeze'
        log(type)
      })
    addEventListener('pagehide', () => channel.postMessage('goodbye'))
    const arrived = (what) => () => saw(what, isFrozen ? 'handled while frozen' : 'handled')
    channel.addEventListener('message', arrived('a message during the fault'))
    addEventListener('storage', arrived('a write during the fault'))
    await new Promise((granted) => void navigator.locks.request('leader', () => (granted(), new Promise(() => {}))))
  },
  watch() {
    localStorage.getItem('events')
    channel.addEventListener('message', ({ data }) => saw('a message from pagehide', data))
    void navigator.locks.request('leader', () =>
      saw('the write in pagehide, at the next grant', localStorage.events?.includes('pagehide') ? 'there' : 'missing'),
    )
  },
  async probe() {
    channel.postMessage('ping')
    localStorage.ping = 1
    const response = await fetch('/ping').catch((error) => error)
    saw('a request', response.status ?? response.name)
  },
  async readLock() {
    const { held } = await navigator.locks.query()
    return state('the lock', held.length > 0 ? 'held' : 'free')
  },
  readOnline: () => state('the other tab', navigator.onLine ? 'online' : 'offline'),
  readRound: () => state('the last write', localStorage.round),
  readEvents: () => state('events', localStorage.events ?? 'none'),
  readSession: () => state('sessionStorage', sessionStorage.mark ?? 'empty'),
  report: () => [...seen],
}

export default () => actions
