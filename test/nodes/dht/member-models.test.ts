/** The models that judge what a node thinks of another member, between its gossip rounds. */
import { describe, expect, test } from 'vitest'
import type { AlwaysProperty, ClusterView, NodeView } from '../../../checks/property.ts'
import { othersOf } from '../../../nodes/dht/membership/membership.ts'
import { suspicionProperties } from '../../../nodes/dht/properties/suspicion.ts'
import { breakersFollowAnswers } from '../../../nodes/distrisearch/properties/breakers.ts'
import { Table } from '../support/table.ts'

const SUSPECT_AFTER_MS = 2_000

function settledPair(): Table {
  const table = new Table({ nodes: ['n1', 'n2'], founders: ['n1', 'n2'] })
  table.runFor(1_000)
  return table
}

/** Shows a state of n1 to a property. The clock of n1 stands still unless it is given, so no heartbeat grows old. */
function observer(property: AlwaysProperty, table: Table, state: object) {
  const memory = property.memory() as Map<string, { model: { streaks: Map<string, object> } }>
  const nodes = [
    { id: 'n1', role: 'server', up: true, state },
    { id: 'n2', role: 'server', up: true, state: table.state('n2') },
  ] as NodeView[]
  const look = (nowMs: number, clockMs = table.world.nowMs) => {
    const truth = { recoveryMs: () => 0, clockMs: () => clockMs, isLinkOpen: () => true, received: () => undefined }
    const view = { nowMs, nodes, node: (id: string) => nodes.find((node) => node.id === id), truth }
    return property.check(view as unknown as ClusterView, memory, nodes[0]!)
  }
  return { memory, look }
}

describe('a live member that is suspected in every gossip round', () => {
  function violationsOf(isTrustedBetween: boolean) {
    const table = settledPair()
    const state = table.state('n1')
    const { look } = observer(suspicionProperties(SUSPECT_AFTER_MS)[0]!, table, state)
    return Array.from({ length: 10 }, (_, round) => {
      state.severed.add('n2')
      state.gossipedMs++
      const violation = look(round * 1_000)
      if (isTrustedBetween) state.severed.delete('n2')
      return violation ?? look(round * 1_000 + 500) ?? []
    }).flat()
  }

  test('is a lasting mistake', () => {
    expect(violationsOf(false)).toContain('n1 keeps suspecting n2, which is up and reachable')
  })

  test('is none if the node trusts it in between', () => {
    expect(violationsOf(true)).toEqual([])
  })
})

describe('a failing member that searches skip again after its wait', () => {
  function violationOf(isTrialOfEvent: boolean) {
    const table = settledPair()
    const storage = table.state('n1')
    const { id } = othersOf(storage)[0]!
    const trialMs = table.world.nowMs + 10
    const circuits = new Map([[id, { state: 'HALF_OPEN', failures: 3, sinceMs: trialMs }]])
    const state = { storage, circuits, searches: new Map(), tally: { spared: 0 } }
    const { memory, look } = observer(breakersFollowAnswers(SUSPECT_AFTER_MS, 10), table, state)
    look(0, trialMs - 1)
    memory.get('n1')!.model.streaks.set(id, { failures: 3, sinceMs: 0, isOnTrial: false })
    if (isTrialOfEvent) look(0, trialMs)
    storage.gossipedMs = trialMs + 1
    return look(0, trialMs + 1)
  }

  test('is a violation', () => {
    expect(violationOf(false)).toMatch(/^n1 wrongly skips n2/)
  })

  test('is none after a trial request whose search has ended in the same event', () => {
    expect(violationOf(true)).toBeUndefined()
  })
})
