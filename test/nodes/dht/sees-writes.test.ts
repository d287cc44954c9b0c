import { describe, expect, test } from 'vitest'
import { ONE_OPEN_REQUEST } from '../../../nodes/dht/client.ts'
import { LEFT_RING } from '../../../nodes/dht/membership/join-and-leave.ts'
import { finalReadsAreComplete, readsAreTrue } from '../../../nodes/dht/properties/sees-writes.ts'
import { operation, viewWithStoppedServer } from '../support/judged-history.ts'

const ACKNOWLEDGED = { output: { attempts: 1 } }
const UNANSWERED = { outcome: 'info', reason: ONE_OPEN_REQUEST } as const

describe('a value that is read beside a later write', () => {
  test.each([
    ['was acknowledged', ACKNOWLEDGED, ['old'], 'violated'],
    ['was acknowledged', ACKNOWLEDGED, null, 'violated'],
    ['was sent twice', { output: { attempts: 2 } }, ['old'], 'ok'],
    ['was sent once and not answered', UNANSWERED, ['old'], 'violated'],
    ['was sent once and not answered', UNANSWERED, null, 'ok'],
    ['was sent twice and not answered', { outcome: 'info', reason: 'no answer in time' }, ['old'], 'ok'],
  ] as const)('if its put %s (%j), and that write saw %j, is %s', (_how, end, saw, verdict) => {
    const history = [
      operation(1, { action: 'put', key: 'k', value: 'old', saw: [] }, end),
      operation(2, { action: 'put', key: 'k', value: 'new', saw }, ACKNOWLEDGED),
      operation(3, { action: 'get', key: 'k' }, { output: { values: ['old', 'new'] } }),
    ]
    expect(readsAreTrue.check(history, viewWithStoppedServer(LEFT_RING)).verdict).toBe(verdict)
  })
})

test.each([
  [LEFT_RING, 'violated'],
  ['its disk is damaged', 'ok'],
])('a failed final read, after a node has stopped because %s, is %s', (exitReason, verdict) => {
  const failed = operation(1, { action: 'get', key: 'k', isFinal: true }, { outcome: 'fail' })
  expect(finalReadsAreComplete(0).check([failed], viewWithStoppedServer(exitReason)).verdict).toBe(verdict)
})
