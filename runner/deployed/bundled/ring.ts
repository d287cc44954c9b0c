/** What the deployed sweeps of the two rings share. */
import type { PlannedOperation, ScenarioInput, Settings } from '../../../explore/scenario/scenario.ts'
import type { NodeId, Random } from '../../../sim/machine/machine.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Planned, withoutTasks } from '../cluster/tasks.ts'
import { type Actor, problemOf, type Result } from '../site/actor.ts'
import type { ActorPlan } from '../site/driver.ts'
import { SERVES_AGAIN } from '../site/exits.ts'
import type { StoreRequest } from './stored-values.ts'

/** The `via` of a request that is made with `petrel client`. */
export const COMMAND = 'petrel client'
/** The share of a run in which requests begin. Before it, the nodes are still joining. */
const REQUESTS_WITHIN = [0.15, 0.8] as const

export type Perform = (actor: Actor, request: StoreRequest) => Promise<Result>

export function listServers({ nodes }: Settings): readonly NodeId[] {
  return Array.from({ length: nodes }, (_, index) => `n${index + 1}`)
}

export function listClients({ clients }: Settings): readonly NodeId[] {
  return Array.from({ length: clients }, (_, index) => `c${index + 1}`)
}

export function planRequests(
  count: number,
  random: Random,
  { durationMs }: Settings,
  draw: (index: number) => StoreRequest,
): readonly Planned[] {
  const [first, last] = REQUESTS_WITHIN
  return Array.from({ length: count }, (_, index) => ({
    atMs: Math.floor(durationMs * (first + ((last - first) * (index + random.float())) / count)),
    input: draw(index),
  }))
}

export function planClients({ settings, operations }: ScenarioInput, perform: Perform): readonly ActorPlan[] {
  const runClient = async (actor: Actor, own: readonly PlannedOperation[]): Promise<void> => {
    for (const { id, atMs, input } of own) {
      await actor.sleepUntil(atMs)
      actor.program.ctx.history.invoke(id, input)
      actor.end(id, await perform(actor, input as StoreRequest))
    }
  }
  const requests = withoutTasks(operations)
  return listClients(settings).map((id, index) => ({
    id,
    role: 'client',
    run: (actor) =>
      runClient(
        actor,
        requests.filter(({ client }) => client === index),
      ),
  }))
}

/** Each member must take a write, and answer a read of each key. */
export async function auditStore(
  actor: Actor,
  cluster: Cluster,
  keys: readonly string[],
  perform: Perform,
): Promise<void> {
  await cluster.awaitReady(actor)
  let attempts = 0
  for (const via of cluster.members)
    for (const key of [...keys, undefined])
      await actor.insist(SERVES_AGAIN, `${via} ${key === undefined ? 'takes a write' : 'answers a read'}`, async () => {
        const request: StoreRequest =
          key === undefined
            ? { action: 'set', key: 'audit.txt', value: `audit-${++attempts}`, via }
            : { action: 'get', key, via }
        const id = actor.invoke(request)
        const result = await perform(actor, request)
        actor.end(id, result)
        return problemOf(result)
      })
}
