import { expect, onTestFinished, test } from 'vitest'
import { sharedFolder } from '../support/temp-folder.ts'
import { editedSolution } from './mistakes.ts'
import { gradeStage, writeSource } from './support.ts'

const folder = sharedFolder()
const grade = (source: string | Buffer, stage = 'basic') =>
  gradeStage('kv', stage, writeSource(folder, 'student/kv.ts', source), 5)

/** Clients that execute operations on `store` without sending anything. */
const bypassingTheServer = (store: string, prelude = ''): string => `${prelude}
  export const createServer = () => ({ start() {} })
  export const createClient = ({ done }) => ({
    start() {},
    submit(state, ctx, { action, key, value = '' }) {
      const store = ${store}
      done((store[key] = (action === 'put' ? '' : (store[key] ?? '')) + value))
    },
  })`

test.each(['const shared = {}', "import { shared } from './shared.ts'"])(
  'nodes cannot share state through a module variable: %s',
  (prelude) => {
    writeSource(folder, 'student/shared.ts', 'export const shared = {}')
    for (const stage of ['basic', 'retries'])
      expect(grade(bypassingTheServer('shared', prelude), stage).message).toContain('linearizable')
  },
)

test.each(Object.entries({ globalThis, JSON }))(
  'sharing state between nodes through %s is an error',
  (name, object) => {
    onTestFinished(() => void Reflect.deleteProperty(object, 'shared'))
    expect(grade(bypassingTheServer(`${name}.shared ??= {}`)).message).toMatch(/The code sets \w+\.shared/)
  },
)

test('module variables do not survive a crash', () => {
  const source = editedSolution('kv', {
    'function execute': 'let kept\n$&',
    'for (const record of records) execute(state, record)': '',
    'return state': 'return (kept ??= state)',
  })
  expect(grade(source).status).toBe('passed')
  expect(grade(source, 'server-crashes').status).toBe('failed')
})

test('changing a message after sending it does not affect the receiver', () => {
  expect(grade(editedSolution('kv', { 'ctx.send(client, reply)': "$&; reply.value = 'changed'" })).status).toBe(
    'passed',
  )
})

test.each([
  ['', /every operation completes/],
  ['done()', /must be a string, not undefined/],
  ["done('')", /linearizable/],
  ['done(value); done(value)', /no operation pending/],
  ['ctx.history.ok(0)', /TypeError/],
  ['while (true) {}', /Endless loop.*kv\.ts:\d+/],
  ['Math.random()', /Use ctx\.random.*kv\.ts:\d+/],
  ['new Date()', /Use ctx\.now/],
  ['process.exit(0)', /process is not available/],
  ["require('node:fs')", /Cannot import "node:fs"/],
  ["require('../other/kv.ts')", /Cannot import/],
  ["require('petrel').raftCluster()", /raftCluster is not available/],
])('a client that handles a reply with "%s" fails', (code, message) => {
  writeSource(folder, 'other/kv.ts', '')
  const outcome = grade(editedSolution('kv', { 'done(value)': code }))
  expect(outcome).toEqual({ status: 'failed', seed: 1, message: expect.stringMatching(message) })
})

test('a solution that ignores requests until the faults end fails for lack of progress', () => {
  const source = editedSolution('kv', { 'const lastSeq': 'if (ctx.now < 5000) return\n$&' })
  expect(grade(source, 'server-crashes').message).toContain('Too little progress')
})

test('a solution that claims leadership without an election fails', () => {
  const source = `export const createServer = () => ({
    start: (ctx) => ({ role: ctx.self === 'n1' ? 'leader' : 'follower', term: 1 }),
    status: (state) => state,
  })`
  const { message } = gradeStage('raft', 'election', writeSource(folder, 'raft.ts', source))
  expect(message).toContain('without hearing from a majority')
})

test('a submission with a byte order mark and CRLF line endings passes, unless it is in UTF-16', () => {
  const source = `\uFEFF${editedSolution('kv', {}).replaceAll('\n', '\r\n')}`
  expect(grade(Buffer.from(source)).status).toBe('passed')
  expect(() => grade(Buffer.from(source, 'utf16le'))).toThrow('save it as UTF-8')
})

test('a syntax error is reported with its line, and an oversized file with the size limit', () => {
  expect(() => grade('\nconst = 1')).toThrow(/kv\.ts:2:7: Unexpected token/)
  expect(() => grade(' '.repeat(2 ** 21))).toThrow('longer than 1 MiB')
})
