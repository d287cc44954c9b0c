import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { role } from '../../index.ts'
import { ROOT } from '../support/compiler.ts'
import { sized } from '../support/extended.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { define, runWith, sweep } from './support.ts'
import { api, call } from './systems/http.mjs'

const idle = () => {}
/** The limits are the same in kind at any size, and a small one is reached sooner. */
const workLimit = sized(0.2, 1)
const client = (work, start = idle) => role({ start, actions: { work } })
const firstViolation = async (roles) => (await sweep(define(roles, { workLimit }), 30)).failures[0].violation

function page(script) {
  const html = '<!doctype html><body><button>Go</button><p></p><script src="app.js"></script>'
  const folder = temporaryFolder({ 'index.html': html, 'app.js': script })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction')
  const go = ({ document }) => document.querySelector('button').click()
  return role({ browser: 'default', page: join(folder, 'index.html'), actions: { go } })
}

/** Two peers, each of which answers a message with `reply`. */
const peers = (reply) =>
  role({
    count: 2,
    start(node) {
      const self = { log: [] }
      node.mesh((socket) => (self.socket = socket).on('message', (message) => reply(self, message)))
      return self
    },
    actions: { send: ({ socket }, draw) => socket?.send([draw.unique()]) },
  })

describe('a livelock fails with its line', () => {
  const echoingTab = role({
    browser: 'default',
    count: 2,
    start() {
      const channel = new BroadcastChannel('state')
      channel.onmessage = ({ data }) => channel.postMessage(data)
      return channel
    },
    actions: { set: (channel) => channel.postMessage(1) },
  })
  const retryAtOnce = async () => {
    for (;;) await fetch('http://api').then((response) => response.text(), idle)
  }
  const again = () => void setImmediate(again)
  const split = () => [1, 2].forEach(() => setTimeout(split, 100))
  const grow = (self, log) => self.socket.send((self.log = self.log.concat(log)))
  const growLater = (self, log) => setTimeout(() => self.socket.send(log + log), 100)

  test.each([
    ['peers that answer each other', { peer: peers(({ socket }, message) => socket.send(message)) }],
    ['messages that double', { peer: peers(({ socket }, message) => [1, 2].forEach(() => socket.send(message))) }],
    ['a state that grows with each answer', { peer: peers(grow) }],
    ['a state that grows with each timer', { peer: peers(growLater) }],
    ['tabs that echo', { tab: echoingTab }],
    ['a retry without a wait', { api, client: client(() => call('http://api').catch(retryAtOnce)) }],
    ['a loop of immediates', { api, client: client(() => call('http://api').catch(again)) }],
    ['timers that double', { api, client: client(() => call('http://api').catch(split)) }],
  ])('%s', async (_name, roles) => {
    const { property, summary, because } = await firstViolation(roles)
    expect(property).toBe('work ends')
    expect(summary).toMatch(/livelock in .*, at work\.slow\.test\.ts:\d+/)
    expect(because.join()).toMatch(/\d+ times?: .*raise workLimit/)
  })
})

describe('a loop within one event fails with its line', () => {
  const onError = (code) =>
    `document.querySelector('button').onclick = () => void fetch('/work', { keepalive: true }).catch(() => {\n${code}\n})`
  const observe = `const p = document.querySelector('p')
    new MutationObserver(() => (p.textContent = 'Error')).observe(p, { childList: true }); p.textContent = 'Error'`

  test.each([
    ['a loop over the DOM', "while (true) document.title = 'waiting'", 2],
    // This loop would end within the limit if its calls of the DOM did not count.
    ['a long loop over the DOM', "for (let turn = 0; turn < 500000; turn++) document.title = 'waiting'", 2],
    ['a chain of promises', 'const spin = () => Promise.resolve().then(spin); spin()', 2],
    ['an observer that triggers itself', observe, 3],
  ])('%s', async (_name, code, line) => {
    const { summary } = await firstViolation({ api, tab: page(onError(code)) })
    expect(summary).toMatch(new RegExp(`a loop goes on for ever.*app\\.js:${line}:`))
  })

  test('a chain of promises in plainly imported code', async () => {
    const spin = () => Promise.resolve().then(spin)
    const { summary } = await firstViolation({ api, client: client(() => call('http://api').catch(spin)) })
    expect(summary).toMatch(/a loop goes on for ever.*work\.slow\.test\.ts:\d+/)
  })
})

describe('much work passes', () => {
  const outcomeOf = async (roles, options) => {
    const { verdict, failures } = await sweep(define(roles, options), sized(2, 20))
    return failures[0]?.violation.summary ?? verdict
  }

  test('Yjs with 100 edits', async () => {
    const Y = await import('yjs')
    const start = (node) => {
      const [doc, links] = [new Y.Doc(), new Set()]
      doc.on('update', (update, from) => links.forEach((link) => link !== from && link.send(update)))
      node.mesh((link) => {
        links.add(link.on('close', () => links.delete(link)))
        link.on('message', (update) => Y.applyUpdate(doc, update, link)).send(Y.encodeStateAsUpdate(doc))
      })
      return doc.getText()
    }
    const type = (text, draw) => text.insert(draw.integer(0, text.length), draw.unique())
    expect(
      await outcomeOf({ peer: role({ count: 4, start, actions: { type }, read: String }) }, { actions: 100 }),
    ).toBe('ok')
  })

  test('a mesh that floods each item', async () => {
    const start = (node) => {
      const [links, items] = [new Set(), new Set()]
      const add = (some) => {
        const fresh = some.filter((item) => !items.has(item) && items.add(item))
        if (fresh.length > 0) links.forEach((link) => link.send(fresh))
      }
      node.mesh((link) => {
        links.add(link.on('close', () => links.delete(link)))
        link.on('message', add).send([...items])
      })
      return { items, add }
    }
    const actions = { add: ({ add }, draw) => add([draw.unique()]) }
    expect(
      await outcomeOf(
        { peer: role({ count: sized(15, 50), start, actions, read: ({ items }) => items }) },
        { actions: 5 },
      ),
    ).toBe('ok')
  })

  test('a page with an animation', async () => {
    const script = `requestAnimationFrame(function draw(ms) {
        document.querySelector('p').style.left = ms % 100 + 'px'
        requestAnimationFrame(draw)
      })
      document.querySelector('button').onclick = () => void fetch('/work').catch(() => {})`
    expect(await outcomeOf({ api, tab: page(script) })).toBe('ok')
  })

  test.each([
    [0.01, 'violated'],
    [1, 'ok'],
  ])('an action that reads 300 pages, with a workLimit of %d: %s', async (limit, verdict) => {
    const readAll = async () => {
      for (let count = 0; count < 300; count++) await call('http://api')
    }
    const scenario = define({ api, client: client(readAll) }, { actions: 1, workLimit: limit })
    expect((await runWith(scenario)).verdict).toBe(verdict)
  })
})
