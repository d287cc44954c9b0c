import { describe, expect, test } from 'vitest'
import { role } from '../../index.ts'
import { sized } from '../support/extended.ts'
import { define, sweep } from './support.ts'
import { DEFAULT_BUGS, hangingRequest } from './systems/defaults.mjs'

const TWIN_RUNS = sized(30, 300)
const outcomeOf = ({ verdict, reason, failures }) => reason ?? failures[0]?.violation.summary ?? verdict

describe.each(Object.entries(DEFAULT_BUGS))('%s', (_name, [summary, optOut, create]) => {
  test('fails a default test', async () => {
    expect(outcomeOf(await sweep(create(true), 100))).toMatch(summary)
  })

  test('has a correct twin that passes', async () => {
    expect(outcomeOf(await sweep(create(false), TWIN_RUNS))).toBe('ok')
  })

  test('passes in a deployment where its fault cannot happen', async () => {
    expect(outcomeOf(await sweep(create(true, optOut), TWIN_RUNS))).toBe('ok')
  })
})

test.each([undefined, 'default'])('a request with keepalive may hang, with the browser %s', async (browser) => {
  expect(outcomeOf(await sweep(hangingRequest(true, { browser }), 100))).toMatch(/waits on a dead connection/)
  expect(outcomeOf(await sweep(hangingRequest(true, { browser, keepalive: true }), TWIN_RUNS))).toBe('ok')
})

test.each([
  ['only reads its storage', true, (node) => node.storage.list()],
  ['writes a file', true, async (node) => (await node.import('node:fs')).writeFileSync('data.json', '{}')],
  ['writes a temporary file', false, async (node) => (await node.import('node:fs')).writeFileSync('/tmp/a', '{}')],
  ['keeps all in memory', false, () => ({})],
])('a role that %s crashes: %s', async (_what, crashes, start) => {
  const { faults } = await sweep(define({ device: role({ start, actions: { idle() {} } }) }), 40)
  expect('kill' in faults).toBe(crashes)
})
