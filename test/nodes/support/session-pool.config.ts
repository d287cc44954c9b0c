import { z } from 'zod'
import { defineConfig, type Scenario, workloadClient } from '../../../index.ts'
import { dictionary } from '../../../nodes/dictionary/dictionary.ts'
import { raftSessionPool } from '../../../nodes/raft/clients/session-pool.ts'
import type { Answered, Ask } from '../../../nodes/raft/messages/asking.ts'
import { raftKv, raftKvTopology } from '../../../scenarios/raft-kv.ts'

/** In `petrel client --http` these messages stay inside one process, so they have no schemas. */
const UNCHECKED_STREAM = { transport: 'stream', open: true, schema: z.any() } as const

/**
 * All clients share one pool with fewer sessions than clients. A write returns the value that it replaces, so one that
 * is applied twice is not linearizable.
 */
export const pooledRaft: Scenario = {
  ...raftKv,
  name: 'pooled-raft',
  defaults: { ...raftKv.defaults, nodes: 3, clients: 6 },
  evidence: 0.2,
  properties: (settings) => raftKv.properties(settings).filter(({ kind }) => kind === 'history' || kind === 'always'),
  topology: (input) => {
    const { settings, operations, timeoutFactor = 1 } = input
    const sessionTtlMs = timeoutFactor * 5_000
    const timeToRetryMs = timeoutFactor * 1_000
    const { protocol, nodes, faults = {} } = raftKvTopology(input, () => ({ sessionTtlMs }))
    const servers = nodes.filter(({ role }) => role === 'server')
    const pool = {
      servers: servers.map(({ id }) => id),
      stateMachine: dictionary,
      sessionTtlMs,
      timeToRetryMs,
      isEndless: true,
      maxSessions: Math.ceil(settings.clients / 2),
    }
    const clientOf = (index: number) =>
      workloadClient<Ask | Answered>({
        servers: ['gateway'],
        operations: operations.filter(({ client }) => client === index),
        timeoutMs: 2 * timeToRetryMs,
        request: ({ id, input: command }) => ({ type: 'Ask', id, command }) as Ask,
        reply: (message) => {
          const { id, result } = message as Answered
          if (result.outcome === 'ok') return { operation: id, outcome: 'ok', output: result.answer }
          // The client's own timeout records an unknown outcome.
          return result.outcome === 'failed' ? { operation: id, outcome: 'fail' } : undefined
        },
      })
    return {
      protocol: { ...protocol, Ask: UNCHECKED_STREAM, Answered: UNCHECKED_STREAM },
      faults,
      nodes: [
        ...servers,
        { id: 'gateway', role: 'gateway', machine: () => raftSessionPool(pool) },
        ...Array.from({ length: settings.clients }, (_, index) => ({
          id: `c${index + 1}`,
          role: 'client',
          machine: () => clientOf(index),
        })),
      ],
    }
  },
}

export default defineConfig({ scenarios: [pooledRaft] })
