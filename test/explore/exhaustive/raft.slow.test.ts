import { describe, expect, test } from 'vitest'
import type { ClusterView } from '../../../checks/property.ts'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import { smallSystem } from '../../../explore/exhaustive/small-scenario.ts'
import type { SmallSystem } from '../../../explore/exhaustive/system.ts'
import { serverState } from '../../../nodes/raft/properties/server-state.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { countElectionStates } from './systems/election-by-hand.ts'
import { EXTENDED } from '../../support/extended.ts'

function raft(nodes: number, bug?: string, operations = 0): SmallSystem {
  const settings = { nodes, clients: 1, operations, durationMs: 1_000 }
  return smallSystem(raftKv, bug === undefined ? settings : { ...settings, bug })
}

const ELECTIONS = { timers: ['election'], timeouts: 1 }
const inFirstTerm = (view: ClusterView): boolean => view.nodes.every((node) => (serverState(node)?.term ?? 0) <= 1)
const stepsOf = (path: readonly { readonly kind: string; readonly node: string }[]): readonly string[] =>
  path.map(({ kind, node }) => `${kind} ${node}`)

describe('model checking Raft elections', () => {
  test.each([
    [2, 3],
    [2, 4],
    [3, 3],
    [3, 4],
    [4, 4],
  ])('%i servers reach as many states in %i steps as an independent model of the paper', (nodes, depth) => {
    const { states, verdict } = exploreAll(raft(nodes), { ...ELECTIONS, depth })
    expect({ verdict, states }).toEqual({ verdict: 'ok', states: countElectionStates(nodes, depth) })
  })

  test('two servers that time out once each never elect two leaders in a term', () => {
    expect(exploreAll(raft(2), ELECTIONS)).toMatchObject({ verdict: 'ok', explored: 'all' })
  })

  test.runIf(EXTENDED)(
    'three servers of which one crashes elect at most one leader in the first term',
    { timeout: 120_000 },
    () => {
      const bounds = { ...ELECTIONS, kills: 1, within: inFirstTerm, partialOrder: true, depth: 8 }
      expect(exploreAll(raft(3), bounds)).toMatchObject({ verdict: 'ok', explored: 'depth' })
    },
  )

  test.each([2, 3])('R14: if half of %i servers count as a majority, four steps elect two leaders', (nodes) => {
    const { violation, path } = exploreAll(raft(nodes, 'R14'), ELECTIONS)
    expect(violation).toMatchObject({
      property: 'election safety',
      summary: 'n1 and n2 both lead in term 1',
      nodes: ['n2'],
    })
    expect(stepsOf(path)).toEqual(['timeout n1', 'deliver n1', 'timeout n2', 'deliver n2'])
    expect(path.flatMap(({ notes }) => notes.map(({ event }) => event))).toContain('became leader')
  })

  test('R14: four servers split into two pairs that each elect a leader', () => {
    const { violation, depth } = exploreAll(raft(4, 'R14'), { ...ELECTIONS, symmetry: true, within: inFirstTerm })
    expect({ property: violation?.property, depth }).toEqual({ property: 'election safety', depth: 8 })
  })

  test.runIf(EXTENDED)(
    'R01: a server that loses its vote in a power loss votes twice and elects two leaders',
    { timeout: 120_000 },
    () => {
      const bounds = { ...ELECTIONS, powerLosses: 1, within: inFirstTerm, partialOrder: true }
      // Losing the vote already violates durability. Drop that property to reach the consequence.
      const { properties, ...rest } = raft(3, 'R01')
      const system = { ...rest, properties: properties.filter(({ name }) => name !== 'durability') }
      const { violation, path } = exploreAll(system, bounds)
      expect(violation?.property).toBe('election safety')
      expect(stepsOf(path)).toHaveLength(10)
      expect(stepsOf(path)).toEqual(expect.arrayContaining(['power loss n2', 'restart n2']))
    },
  )

  test.runIf(EXTENDED)(
    'R02: a candidate that wins before its own vote is written forgets it and votes again',
    { timeout: 120_000 },
    () => {
      const bounds = {
        ...ELECTIONS,
        powerLosses: 1,
        syncs: 'pending',
        within: inFirstTerm,
        partialOrder: true,
      } as const
      const { violation, path } = exploreAll(raft(3, 'R02'), bounds)
      expect(violation?.property).toBe('a leader keeps its own vote')
      const election = ['timeout n1', 'synced n1', 'deliver n2', 'synced n2', 'synced n2', 'deliver n1']
      expect(stepsOf(path)).toEqual([...election, 'power loss n1', 'restart n1'])
    },
  )

  test.runIf(EXTENDED)('R04: a candidate that counts a duplicated vote twice is caught', { timeout: 120_000 }, () => {
    // Limit the search to states in which n1 and n2 are the candidates, n3 votes for n1 and n4 for n2.
    const votes = new Map([
      ['n1', 'n1'],
      ['n2', 'n2'],
      ['n3', 'n1'],
      ['n4', 'n2'],
    ])
    const within = (view: ClusterView): boolean =>
      inFirstTerm(view) &&
      view.nodes.every((node) => [undefined, null, votes.get(node.id)].includes(serverState(node)?.votedFor))
    const bounds = { ...ELECTIONS, within, duplicates: 2, partialOrder: true }
    const { violation, path } = exploreAll(raft(4, 'R04'), bounds)
    expect(violation?.property).toBe('a candidate counts each vote once')
    expect(stepsOf(path)).toHaveLength(5)
    expect(stepsOf(path).filter((step) => step.startsWith('duplicate'))).toEqual(['duplicate n1'])
  })
})

describe('model checking Raft client operations', () => {
  test('a single server keeps client writes across crashes', () => {
    const bounds = { timeouts: 3, timers: ['election', 'next'], kills: 1, powerLosses: 1, partialOrder: true }
    expect(exploreAll(raft(1, undefined, 2), bounds)).toMatchObject({ verdict: 'ok', explored: 'all', neverSeen: [] })
  })

  test.runIf(EXTENDED)('two servers and a client are safe under every message order up to depth 6', () => {
    const bounds = { timeouts: 1, timers: ['election', 'next'], depth: 6 }
    expect(exploreAll(raft(2, undefined, 1), bounds)).toMatchObject({ verdict: 'ok', explored: 'depth' })
  })
})
