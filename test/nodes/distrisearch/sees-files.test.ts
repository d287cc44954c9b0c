import { describe, expect, test } from 'vitest'
import type { Operation } from '../../../checks/history.ts'
import { LEFT_RING } from '../../../nodes/dht/membership/join-and-leave.ts'
import { finalSearchesAreComplete, searchesAreTrue } from '../../../nodes/distrisearch/properties/sees-files.ts'
import { operation, viewWithStoppedServer } from '../support/judged-history.ts'

const EVENTUAL = { action: 'search', isThorough: false }
const THOROUGH = { action: 'search', isThorough: true }
const VIEW = viewWithStoppedServer(LEFT_RING)

function upload(id: number, file: string, outcome: Operation['outcome'] = 'ok'): Operation {
  return operation(id, { action: 'upload', file, isNumbered: true }, { outcome })
}

function search(id: number, input: object, files: readonly (readonly [string, number])[]): Operation {
  return operation(id, input, { output: { files, isWhole: true } })
}

const verdictOf = (...history: Operation[]) => searchesAreTrue.check(history, VIEW).verdict

describe('even an eventual search', () => {
  test.each([
    ['fail', 'violated'],
    ['info', 'ok'],
    ['ok', 'ok'],
  ] as const)('that shows an upload with the outcome %s is %s', (outcome, verdict) => {
    expect(verdictOf(upload(1, 'c1/a', outcome), search(2, EVENTUAL, [['c1/a', 1]]))).toBe(verdict)
  })

  test('shows no upload that begins after it', () => {
    expect(verdictOf(search(1, EVENTUAL, [['c1/a', 2]]), upload(2, 'c1/a'))).toBe('violated')
  })
})

describe.each([
  ['a record of the system', '.accounts/ada', {}],
  ['a file that the user may not read', 'c2/a', { readableOwner: 'c1' }],
])('%s', (_what, file, rights) => {
  const stored = [upload(1, 'c1/a'), upload(2, file)]

  test('is in no answer', () => {
    expect(verdictOf(...stored, search(3, { ...EVENTUAL, ...rights }, [[file, 2]]))).toBe('violated')
  })

  test('is not missed in a complete answer, unlike a readable file', () => {
    expect(verdictOf(...stored, search(3, { ...THOROUGH, ...rights }, [['c1/a', 1]]))).toBe('ok')
    expect(verdictOf(...stored, search(3, { ...THOROUGH, ...rights }, []))).toBe('violated')
  })
})

test.each([
  [LEFT_RING, 'violated'],
  ['its disk is damaged', 'ok'],
])('a failed final search, after a node has stopped because %s, is %s', (exitReason, verdict) => {
  const failed = operation(1, { ...THOROUGH, isFinal: true }, { outcome: 'fail' })
  expect(finalSearchesAreComplete(0).check([failed], viewWithStoppedServer(exitReason)).verdict).toBe(verdict)
})
