import { expect, test } from 'vitest'
import type { Operation } from '../../../../checks/history.ts'
import { judgeRun } from '../../../../runner/chaos/judge.ts'
import { overHttps } from '../../../../systems/distrisearch/chaos/scenario.ts'
import { distriSearch } from '../../../../scenarios/distrisearch.ts'
import { raftKv } from '../../../../scenarios/raft-kv.ts'

const scenario = overHttps(distriSearch)
const file = 'uploads/u1/petrel-1.txt'

/** Checks a history of sequential, successful operations and returns the verdict and violations. */
function checkHistory(...operations: readonly (readonly [input: object, output: object])[]) {
  const history = operations.map(([input, output], id): Operation => ({
    id,
    process: 'u1',
    input,
    output,
    outcome: 'ok',
    invokedAtMs: 10 * id,
    returnedAtMs: 10 * id + 5,
  }))
  const seen = { history, broken: [], endMs: 1_000, busy: undefined }
  const { verdict, violations } = judgeRun(scenario, { settings: scenario.defaults }, seen, true)
  return [verdict, ...violations.map(({ property, summary }) => `${property}: ${summary}`)]
}

const upload = [{ action: 'upload', file, isNumbered: false }, {}] as const
const deletion = [{ action: 'delete', file, isNumbered: false }, {}] as const
const download = (number: number | null, isWhole = true) =>
  [
    { action: 'download', file },
    { upload: number, isWhole },
  ] as const
const asked = (status: number, more: object = {}) =>
  [
    { action: 'ask', who: 'a guest', request: 'to see the ring (GET /ring)', mayHave: false, ...more },
    { status },
  ] as const

test('detects an acknowledged file that is lost, truncated or restored after deletion', () => {
  expect(checkHistory(upload, download(0), deletion, download(null))).toEqual(['ok'])
  const property = 'a download gives the file as it is, and whole'
  expect(checkHistory(upload, download(null))).toEqual([
    'violated',
    `${property}: T1 had uploaded ${file}, and T2 did not find it`,
  ])
  expect(checkHistory(upload, download(0, false))).toEqual([
    'violated',
    `${property}: T1 uploaded ${file}, and T2 got only parts of it`,
  ])
  expect(checkHistory(upload, deletion, download(0))[1]).toContain('T1 had deleted')
  const search = [
    { action: 'search', isThorough: true },
    { files: [], isWhole: true },
  ] as const
  expect(checkHistory(upload, search)[1]).toContain('a search finds the files as they are')
})

test('detects and explains an unauthorized request that was served', () => {
  expect(checkHistory(asked(401), asked(403), asked(404))).toEqual(['ok'])
  expect(checkHistory(asked(401), asked(200))).toEqual([
    'violated',
    'no request is served beyond its right: T1: a guest asked to see the ring (GET /ring), and was served with status 200',
  ])
  // Status 400 means that the request got past authorization.
  expect(checkHistory(asked(400))[0]).toBe('violated')
  const search = { action: 'ask', who: 'a guest', request: 'to search', mayHave: true }
  expect(checkHistory([search, { status: 200 }])).toEqual(['ok'])
  expect(checkHistory([search, { status: 200, shown: file }])[1]).toContain(`was shown ${file}`)
})

test('detects a valid login that is rejected before it expires', () => {
  expect(checkHistory(asked(401, { mayHave: true }))).toEqual([
    'violated',
    expect.stringContaining('a login holds at every node until it ends'),
  ])
})

test('chaos over HTTPS rejects a scenario other than distrisearch', () => {
  expect(() => overHttps(raftKv)).toThrow('only supported for distrisearch')
})
