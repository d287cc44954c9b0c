import { join } from 'node:path'
import { expect, test } from 'vitest'
import { role } from '../../../index.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { define, runWith, sleep, sweep } from '../support.ts'

/** Pages load within half a second, so all have loaded by this time. */
const LOADED_MS = 600
const forever = () => new Promise(() => {})
const tab = (start, browser = 'default') => role({ browser, start })
const scenarioOf = (roles) => define(roles, { actions: 0, longOutages: false })

/** A tab whose code runs once the others have set themselves up. */
function lateTab(act, browser = undefined) {
  return tab(async (node) => {
    await sleep(LOADED_MS)
    await act(node)
  }, browser)
}

async function notesOf(roles, faults = []) {
  const { violations, trace } = await runWith(scenarioOf(roles), { faults })
  if (violations.length > 0) throw new Error(violations[0].summary)
  return trace.events.flatMap(({ notes }) => notes.map(({ event }) => event))
}

test.each([
  ['default', ['local 1', 'session null', 'lock taken', 'message hello']],
  ['other', ['local null', 'session null', 'lock free']],
])('a tab shares storage, locks and channels only with its own profile: %s', async (profile, expected) => {
  const first = tab((node) => {
    localStorage.setItem('key', 1)
    sessionStorage.setItem('key', 1)
    void navigator.locks.request('lock', forever)
    new BroadcastChannel('news').addEventListener('message', ({ data }) => node.note(`message ${data}`))
  })
  const second = lateTab(async (node) => {
    node.note(`local ${localStorage.getItem('key')}`)
    node.note(`session ${sessionStorage.getItem('key')}`)
    await navigator.locks.request('lock', { ifAvailable: true }, (lock) => node.note(lock ? 'lock free' : 'lock taken'))
    new BroadcastChannel('news').postMessage('hello')
  }, profile)
  expect(await notesOf({ first, second })).toEqual(expected)
})

test('a storage event reaches the other tabs, and only for a change', async () => {
  const listen = (node) =>
    addEventListener('storage', ({ key, oldValue, newValue }) => node.note(`${node.id} ${key} ${oldValue} ${newValue}`))
  const writer = lateTab((node) => {
    listen(node)
    localStorage.name = 'a'
    localStorage.name = 'a'
    delete localStorage.name
  })
  expect(await notesOf({ reader: tab(listen), writer })).toEqual(['reader name null a', 'reader name a null'])
})

test.each([
  ['a shared lock admits another', 'shared', { mode: 'shared' }, ['granted']],
  ['a shared lock keeps an exclusive request waiting', 'shared', {}, []],
  ['a stolen lock rejects its request', 'exclusive', { steal: true }, ['AbortError', 'granted']],
])('%s', async (_, mode, options, expected) => {
  const holder = tab(
    (node) => void navigator.locks.request('a', { mode }, forever).catch(({ name }) => node.note(name)),
  )
  const rival = lateTab((node) => void navigator.locks.request('a', options, () => node.note('granted')))
  expect((await notesOf({ holder, rival })).sort()).toEqual(expected)
})

test.each([
  [{ kind: 'close', restartAfterMs: 500 }, ['granted', 'pagehide']],
  [{ kind: 'close', restartAfterMs: 500, abrupt: true }, ['granted']],
  [{ kind: 'reload' }, ['granted', 'pagehide', 'same session']],
  [{ kind: 'freeze', forMs: 500 }, ['freeze']],
  [{ kind: 'offline', forMs: 500 }, ['offline']],
])('the holder of a lock gets the fault %j', async (fault, expected) => {
  const holder = tab((node) => {
    if (sessionStorage.isLoaded) node.note('same session')
    sessionStorage.isLoaded = true
    for (const type of ['pagehide', 'offline']) addEventListener(type, () => node.note(type))
    document.addEventListener('freeze', () => node.note('freeze'))
    void navigator.locks.request('a', forever)
  })
  const rival = lateTab((node) => void navigator.locks.request('a', () => node.note('granted')))
  expect((await notesOf({ holder, rival }, [{ ...fault, node: 'holder', atMs: 1500 }])).sort()).toEqual(expected)
})

test.each([
  ['caches', () => caches.open('files'), 'Check that it exists'],
  ['caches', () => window.caches.open('files'), 'Check that it exists'],
  ['Worker', () => new Worker('worker.js'), 'one that does the work itself'],
  ['navigator.serviceWorker', () => navigator.serviceWorker.register('worker.js'), 'Check that it exists'],
  ['cookieStore', () => cookieStore.get('name'), 'Use document.cookie'],
  ['RTCPeerConnection', () => new RTCPeerConnection(), 'with the modules option'],
  ['history', () => history.back(), "page: './index.html'"],
  ['document.body', () => document.body.append('text'), "page: './index.html'"],
  ['document.createElement', () => document.createElement('div'), "page: './index.html'"],
  ['synchronous XMLHttpRequest', () => new XMLHttpRequest().open('GET', '/', false), 'Make it asynchronous'],
])('using %s fails the run with its name and a remedy', async (name, use, remedy) => {
  const { message } = await notesOf({ page: tab(use) }).catch((error) => error)
  expect(message).toContain(name)
  expect(message).toContain(remedy)
})

test('a missing feature makes the verdict UNKNOWN only if the code has probed for it', async () => {
  const sweepOf = (start) => sweep(scenarioOf({ page: tab(start) }), 2)
  const warningsOf = async (start) => {
    const { verdict, warnings = [] } = await sweepOf(start)
    expect(verdict).toBe('ok')
    return warnings
  }
  expect(await sweepOf(() => typeof caches)).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('looked for caches'),
  })
  expect(await warningsOf(() => typeof HTMLElement)).toEqual([expect.stringContaining('looked for HTMLElement')])
  expect(await warningsOf(() => typeof MathMLElement)).toEqual([])
  expect(await warningsOf(() => typeof DOMParser)).toEqual([])
  expect(await warningsOf(() => typeof Deno)).toEqual([])
})

test('neither a server nor the test sees the globals of tabs', async () => {
  const report = (node) => node.note(`${node.id} ${typeof window} ${typeof document}`)
  const server = role({ start: (node) => sleep(LOADED_MS).then(() => report(node)) })
  expect(await notesOf({ page: tab(report), server })).toEqual(['page object object', 'server undefined undefined'])
  expect('window' in globalThis).toBe(false)
})

test.each([
  ['condition', { exports: { browser: './web.js', default: './node.js' } }],
  ['field', { main: './node.js', browser: { './node.js': './web.js' } }],
])('only a tab resolves packages with their browser %s', async (_, manifest) => {
  const folder = temporaryFolder({
    'start.mjs': "import build from 'library'\nexport default (node) => node.note(node.id + ' ' + build)",
    'node_modules/library/package.json': JSON.stringify(manifest),
    'node_modules/library/web.js': "module.exports = 'web'",
    'node_modules/library/node.js': "module.exports = 'node'",
  })
  const start = join(folder, 'start.mjs')
  expect((await notesOf({ page: tab(start), server: role({ start }) })).sort()).toEqual(['page web', 'server node'])
})
