import assert from 'node:assert/strict'
import { describe, expect, test } from 'vitest'
import { hasVanished } from '../../../explore/run/corpus.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { failingRun, servicesOf } from '../support/services.ts'

const FILES = {
  'node_modules/driver/package.json': '{}',
  'node_modules/driver/index.js': `exports.query = (text) =>
    new Promise((_, reject) => setTimeout(reject, 1, new Error(text, { cause: new RangeError('root') })))
      .catch((error) => { Error.captureStackTrace(error); throw error })`,
  'api.js': `import { query } from 'driver'
    import { EventEmitter } from 'node:events'
    import { createServer } from 'node:http'
    class Pool extends EventEmitter {}
    const routes = {
      async save(text) { await query(text) },
      async load(text) { await query(text) },
      emit: (text) => setTimeout(() => new Pool().emit('error', new Error(text))),
      later: (text) => setTimeout(() => { throw text }),
    }
    createServer(({ url }) => void routes[url.split('/')[1]](url)).listen(80)`,
}

const crash = (path: string, trace = true, files = FILES) =>
  failingRun(servicesOf(files), () => fetch(`http://api${path}`), trace)

describe('the report of a crash', () => {
  test('shows the awaiting functions, the cause and the call that was not awaited', async () => {
    const { report } = await crash('/save/a')
    expect(report).toContain('crashed on an unhandled promise rejection')
    expect(report).toMatch(/driver\/index.js:3\n +at async Object.save \(api.js:6\)\n +Caused by: RangeError: root/)
    expect(report).toMatch(/nothing handled was created:\n +at save \(api.js:6\)\n +at api.js:11/)
  })

  test('names the emitter that had no listener', async () => {
    expect((await crash('/emit/a')).report).toContain("an 'error' event on Pool that had no listener")
  })

  test('has a stack even if a string was thrown', async () => {
    expect((await crash('/later/a')).report).toMatch(/uncaught exception[^]*scheduled:\n +at later \(api.js:9\)/)
  })

  test('has a fingerprint that depends on the throwing statement, not on the message, line number or tracing', async () => {
    const { fingerprint } = await crash('/save/a')
    const edited = { ...FILES, 'api.js': `console.log('debug')\n${FILES['api.js']}` }
    expect((await crash('/save/b', false, edited)).fingerprint).toBe(fingerprint)
    expect((await crash('/load/a', false)).fingerprint).not.toBe(fingerprint)
  })
})

const compare = (first: string[], second: string[]) =>
  failingRun({}, () => {
    assert.deepEqual(first, [])
    assert.deepEqual(second, [])
  })
const list = (ids: string) => failingRun({}, () => assert.fail(`duplicates in ${ids}`))

describe('a failed assertion', () => {
  test('has a different fingerprint from another assertion with the same message', async () => {
    expect((await compare(['a'], [])).fingerprint).not.toBe((await compare([], ['a'])).fingerprint)
  })

  test('keeps its fingerprint when its message varies, and still matches a saved message-based fingerprint', async () => {
    const [one, other] = [await list('a,a'), await list('b,c,c')]
    expect(one.fingerprint).toBe(other.fingerprint)
    const saved = { scenario: 'sample', fingerprint: fingerprintOf('sample', { ...one.violation, place: undefined }) }
    expect([hasVanished(saved, one.story.result), hasVanished(saved, other.story.result)]).toEqual([false, true])
  })

  test('has its diff printed verbatim', async () => {
    expect((await compare(['m1'], [])).report).toContain("\n    + [\n    +   'm1'\n    + ]\n    - []\n")
  })
})
