import type { Registry } from 'prom-client'
import type { NodeHealth, ShownNode } from '../../nodes/distrisearch/messages/requests.ts'
import { type Reliability, reliabilityOf } from '../../nodes/distrisearch/roster/reliability.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { Desk } from './files/desk.ts'

type Gauges<Source> = Readonly<Record<string, readonly [help: string, read: (source: Source) => number | undefined]>>

const HEALTH: Gauges<NodeHealth> = {
  distrisearch_files: ['Files that this node holds', ({ files }) => files],
  distrisearch_file_bytes: ['Bytes of the files that this node holds', ({ bytes }) => bytes],
  distrisearch_files_lacking_copies: [
    'Files with fewer copies than they should have; each is counted by one node',
    ({ filesLackingCopies }) => filesLackingCopies,
  ],
}

const seconds = (lengthMs: Millis | null): number | undefined => (lengthMs === null ? undefined : lengthMs / 1_000)

const RELIABILITY: Gauges<Reliability> = {
  distrisearch_member_availability_ratio: [
    'Fraction of the time a ring member was up',
    ({ availability }) => availability,
  ],
  distrisearch_member_mean_time_to_failure_seconds: [
    'MTTF of a member that has failed',
    ({ meanTimeToFailureMs }) => seconds(meanTimeToFailureMs),
  ],
  distrisearch_member_mean_time_to_repair_seconds: [
    'MTTR of a member that has failed',
    ({ meanTimeToRepairMs }) => seconds(meanTimeToRepairMs),
  ],
  distrisearch_member_mean_time_between_failures_seconds: [
    'MTBF of a member that has failed',
    ({ meanTimeBetweenFailuresMs }) => seconds(meanTimeBetweenFailuresMs),
  ],
}

/**
 * Adds gauges for this node's files and each member's reliability. Only the coordinator reports the latter, to avoid
 * duplicates.
 */
export async function addRingGauges(registry: Registry, desk: Desk): Promise<void> {
  const { Gauge } = await import('prom-client')
  const fetchHealth = shared(async () => (await desk.ask({ type: 'HEALTH' })).health)
  const fetchMembers = shared(async () => membersIn((await desk.ask({ type: 'NODES' })).nodes ?? []))
  for (const [name, [help, read]] of Object.entries(HEALTH)) {
    const gauge = new Gauge({
      name,
      help,
      registers: [],
      async collect() {
        const health = await fetchHealth()
        if (health !== undefined) this.set(read(health) ?? 0)
      },
    })
    registry.registerMetric(gauge)
  }
  for (const [name, [help, read]] of Object.entries(RELIABILITY)) {
    const gauge = new Gauge({
      name,
      help,
      labelNames: ['member'],
      registers: [],
      async collect() {
        const members = await fetchMembers()
        this.reset()
        for (const [member, reliability] of members) {
          const value = read(reliability)
          if (value !== undefined) this.set({ member }, value)
        }
      },
    })
    registry.registerMetric(gauge)
  }
}

function membersIn(nodes: readonly ShownNode[]): readonly (readonly [member: string, Reliability])[] {
  if (!nodes.some(({ isSelf, isCoordinator }) => isSelf && isCoordinator)) return []
  return nodes.flatMap(({ name, record }) => (record === null ? [] : [[name, reliabilityOf(record)] as const]))
}

/** Makes concurrent callers share one request, because all gauges are collected at once. */
function shared<Answer>(ask: () => Promise<Answer>): () => Promise<Answer> {
  let asking: Promise<Answer> | undefined
  return () => (asking ??= ask().finally(() => (asking = undefined)))
}
