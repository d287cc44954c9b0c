import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { role } from '../../index.ts'
import { define, notesOf, runWith, sleep, sweep } from './support.ts'
import * as plain from './systems/library.mjs'
import { temporaryFolder } from '../support/temp-folder.ts'

const LIBRARY = fileURLToPath(new URL('systems/library.mjs', import.meta.url))
const tell = (node, data) => node.send(node.peers[0] ?? node.id, data)

function trap(act, { isImported = false, read = undefined } = {}) {
  const peer = role({
    count: 2,
    start: async (node) => ({ node, library: isImported ? await node.import('./systems/library.mjs') : plain }),
    actions: { act: ({ node, library }) => act(node, library) },
    read,
  })
  return sweep(define({ peer }, { longOutages: false, maxRecoveryMs: 3000 }), 2)
}

const violationOf = async (summary) => (await summary).failures[0].violation

describe.each([false, true])('with node.import: %s', (isImported) => {
  test.each([
    ['a saved setTimeout', (_node, { later }) => new Promise((resolve) => later(resolve, 50))],
    ['a saved Math.random', (node, { random }) => tell(node, random())],
    ['a saved Date.now', (_node, { now }) => expect(now()).toBe(Date.now())],
    ['a counter on the global object', (node, { countOnGlobal }) => tell(node, countOnGlobal())],
    ['a check for plain objects', (_node, { isPlain }) => expect(isPlain({})).toBe(true)],
  ])('%s works', async (_name, act) => {
    expect(await trap(act, { isImported })).toMatchObject({ verdict: 'ok' })
    expect('petrelTestCount' in globalThis).toBe(false)
  })

  test('a busy wait fails with its line, and is not shrunk', async () => {
    const [failure] = (await trap((_node, { spin }) => spin(), { isImported })).failures
    expect(failure.violation.summary).toMatch(/a loop goes on for ever.*library\.mjs:16:/)
    expect(failure.shrunk).toBeUndefined()
  })
})

test.each([
  ['a counter', (node, { nextId }) => tell(node, nextId())],
  ['a list of listeners', (node, { listeners }) => listeners.push(() => tell(node, 1)) && listeners[0]()],
])('%s in a module is refused with the remedy, which works', async (_name, act) => {
  await expect(trap(act)).rejects.toThrow(/not deterministic.*node\.import/)
  expect(await trap(act, { isImported: true })).toMatchObject({ verdict: 'ok' })
})

test('a saved Date class works with node.import', async () => {
  const act = (_node, { SavedDate }) => expect(+new SavedDate()).toBe(Date.now())
  expect(await trap(act, { isImported: true })).toMatchObject({ verdict: 'ok' })
})

test('replicas that agree through a shared module do not pass, even if they send messages', async () => {
  const act = (node, { store }) => void (store.push(node.id), tell(node, 'ignored'))
  const read = ({ library }) => library.store
  await expect(trap(act, { read })).rejects.toThrow(/changed while only peer\d was running.*node\.import/)
  expect(await violationOf(trap(act, { read, isImported: true }))).toMatchObject({ property: 'replicas converge' })
})

test('a file as start has new module variables on each node and after each crash', async () => {
  const notes = await notesOf({ one: LIBRARY, other: LIBRARY }, [{ kind: 'kill', node: 'one', atMs: 10 }])
  expect(notes).toEqual(['id 1', 'id 1', 'id 1'])
})

test.each([
  ['a caught read of a real file', () => readFile(LIBRARY).catch(() => {}), /real file.*node\.import/],
  [
    'a class instance in a message',
    (node) => tell(node, { link: new URL('http://a') }),
    /at \.link is an instance of URL/,
  ],
  ['an unhandled rejection', () => void Promise.reject(new Error('lost')), /Error: lost/],
])('%s fails the run', async (_name, act, message) => {
  expect((await violationOf(trap(act))).summary).toMatch(message)
})

test('an error names the line in the source of the test', async () => {
  const { summary } = await violationOf(trap(() => Promise.reject(new Error('marked line'))))
  const lines = (await readFile(new URL(import.meta.url), 'utf8')).split('\n')
  expect(summary).toContain(`isolation.heavy.test.ts:${lines.findIndex((line) => line.includes('marked line')) + 1}:`)
})

test.each([
  ['waits', () => sleep(1)],
  ['sends', ({ node }) => tell(node, 1)],
])('a read that %s is refused', async (_name, read) => {
  await expect(trap(() => {}, { read })).rejects.toThrow('It must only look at memory')
})

test('a node can read a stack with a frame of a package that its workspace has hoisted', async () => {
  const workspace = temporaryFolder({
    'package.json': '{}',
    'node_modules/library/index.js': 'module.exports = () => new Error().stack',
    'app/package.json': '{}',
    'app/start.mjs': 'export default () => ({})',
  })
  const readStack = createRequire(join(workspace, 'package.json'))('library')
  const stacks = []
  const app = role({ start: join(workspace, 'app/start.mjs'), actions: { act: () => void stacks.push(readStack()) } })
  const { violations } = await runWith(define({ app }, { longOutages: false }))
  expect(violations).toEqual([])
  expect(new Set(stacks).size).toBe(1)
  expect(stacks[0]).toContain('(/node_modules/library/index.js:1:')
})

test('fake timers of the test do not affect nodes', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  expect(await notesOf({ only: (node) => sleep(50).then(() => node.note(`${performance.now()}`)) })).toEqual(['50'])
})

test('a crash ends the work of a node, and checks do not see it until it has started again', async () => {
  const objects = []
  const only = role({
    start: (node) => sleep(100).then(() => node),
    actions: { act: (node) => sleep(300).finally(() => node.note('finally')) },
  })
  const other = role({ start: () => void setInterval(() => {}, 70) })
  const look = ({ only: nodes }, notes) => {
    if (objects.at(-1) !== nodes.length) objects.push(nodes.length)
    expect(notes).toEqual([])
  }
  const faults = [{ kind: 'kill', node: 'only', atMs: 300, restartAfterMs: 1 }]
  const result = await runWith(define({ only, other }, { always: { look } }), {
    faults,
    actions: [[0, 'only', 'act', 200]],
  })
  expect(result.violations).toEqual([])
  expect(objects).toEqual([0, 1, 0, 1])
})

test('imported modules get the variables and substitutes of their role, and can do without an addon', async () => {
  const folder = temporaryFolder({
    'package.json': '{}',
    'start.cjs': "module.exports = (node) => node.note([process.env.MODE, require('absent'), require('fast')].join())",
    'substitute.cjs': "module.exports = 'substitute'",
    'node_modules/fast/index.js': "try { require('./fast.node') } catch { module.exports = 'fallback' }",
    'node_modules/fast/fast.node': '',
  })
  const only = role({ start: `${folder}/start.cjs`, env: { MODE: 'test' }, modules: { absent: './substitute.cjs' } })
  const { trace } = await runWith(define({ only }, { actions: 0 }))
  expect(trace.events.flatMap(({ notes }) => notes)).toEqual([{ event: 'test,substitute,fallback' }])
})
