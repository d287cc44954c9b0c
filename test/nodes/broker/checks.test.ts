import { describe, expect, test } from 'vitest'
import type { History } from '../../../checks/history.ts'
import { brokerInvariants } from '../../../nodes/broker/checks/invariants.ts'
import { BROKER_ROLE } from '../../../nodes/broker/checks/looking.ts'
import { unroutableReturned } from '../../../nodes/broker/checks/outcomes.ts'

const NO_NODES = { nowMs: 0, nodes: [], node: () => undefined }

describe('a settled message that reappears after a crash', () => {
  const settledForGood = brokerInvariants.find(({ name }) => name === 'what is settled for good does not come back')!

  function afterTheCrash(settledDurably: number) {
    const memory = settledForGood.memory()
    const look = (incarnation: number, isHeld: boolean, log: object) => {
      const state = { messages: new Map(isHeld ? [[1, { queues: ['tasks'] }]] : []), nextMessage: 2, log }
      return settledForGood.check(NO_NODES, memory, { id: 'broker', role: BROKER_ROLE, up: true, incarnation, state })
    }
    expect(look(1, true, { settled: 0, settledDurably: 0 })).toBeUndefined()
    expect(look(1, false, { settled: 1, settledDurably })).toBeUndefined()
    return look(2, true, { settled: 0, settledDurably: 0 })
  }

  test('is a violation if the settlement was durable', () => {
    expect(afterTheCrash(1)).toBe('message tasks/1 is back')
  })

  test('is allowed if the crash came before the sync', () => {
    expect(afterTheCrash(0)).toBeUndefined()
  })
})

describe('the unroutable message check', () => {
  test.each([
    ['nowhere', 'returned', 'ok'],
    ['nowhere', 'confirmed', 'violated'],
    ['task', 'confirmed', 'ok'],
    ['task', 'returned', 'violated'],
  ])('with route "%s" and outcome "%s" gives the verdict %s', (route, output, verdict) => {
    const history: History = [
      { id: 0, process: 'c1', input: { route, messages: 1 }, invokedAtMs: 0, returnedAtMs: 1, outcome: 'ok', output },
    ]
    expect(unroutableReturned.check(history, NO_NODES).verdict).toBe(verdict)
  })
})
