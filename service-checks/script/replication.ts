/** The faults of replicated databases: a read replica that lags, and a failover that loses writes. */
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import type { Injector } from './injector.ts'
import type { Replica, Services } from './services.ts'
import type { FaultGroup } from './types.ts'

interface RunParts {
  readonly world: World
  readonly services: Services
  readonly injector: Injector
}

/** A `Candidate` of `candidates.ts`. */
interface Candidate {
  readonly id: string
  readonly description: string
  readonly weight: number
  readonly scalesMs: readonly number[]
  readonly isAfterArrival: true
  readonly inject: (ms: number) => void
}

/** From a lag that only an immediate read notices, to one that outlasts a job's first retries. */
const LAGS_MS = [400, 2000, 5000]
/** How long a primary goes on acknowledging writes that its standby does not get. */
const UNREPLICATED_MS = [50, 100, 400, 1000]
/** A promotion is quick. Detecting the failure takes longer, but is like any other downtime. */
const PROMOTION_MS = 200

/** The read replicas of a service, or of all services. */
export function readReplicas({ services }: Pick<RunParts, 'services'>, primary?: string): readonly Replica[] {
  return services.replicas.filter(
    ({ plan }) => plan.primary !== undefined && plan.primary === (primary ?? plan.primary),
  )
}

/** Stops a replica from replaying. Returns the function that ends the lag, which also ends after `ms`. */
export function beginLag({ world, injector }: RunParts, { node, plan }: Replica, ms = Infinity): () => void {
  const resume = plan.provider!.beginLag!(node.machine!)
  let isOver = false
  const end = (): void => {
    if (isOver) return
    isOver = true
    resume()
    world.note(node, 'step', `${node.id} catches up`)
  }
  world.note(node, 'step', `${node.id} begins to lag`)
  if (ms < Infinity) injector.after(ms, end)
  return end
}

/** From now on, the standby of a database gets no writes. It takes over when the database next stops. */
export function beginFailover({ world }: RunParts, { node, plan }: Replica): void {
  plan.provider!.beginFailover!(node.machine!)
  world.note(node, 'step', `${node.id} stops replicating`)
}

/** The faults that can begin just before a commit reaches a database. */
export function replicationFaults(
  run: RunParts,
  groups: ReadonlySet<FaultGroup>,
  node: SimulatedNode,
  commit: string,
): readonly Candidate[] {
  const database = run.services.replicas.find((replica) => replica.node === node)
  if (database?.plan.provider === undefined) return []
  const { plan } = database
  const hasLag = groups.has('replica-lag') || groups.has('network')
  const lags = (hasLag ? readReplicas(run, plan.name) : []).map((replica): Candidate => ({
    id: `replica-lag:${replica.node.id}`,
    description: `${replica.node.id} lags behind ${node.id}, from ${commit} on`,
    weight: 3,
    scalesMs: LAGS_MS,
    isAfterArrival: true,
    inject: (ms) => void beginLag(run, replica, ms),
  }))
  const canFailOver = groups.has('failover') && plan.provider?.beginFailover !== undefined && !plan.isSpared && node.up
  const failover: Candidate = {
    id: 'failover',
    description: `${node.id} fails over to a standby that lacks ${commit} and all later writes`,
    weight: 3,
    scalesMs: UNREPLICATED_MS,
    isAfterArrival: true,
    inject: (ms) => {
      beginFailover(run, database)
      run.injector.after(ms, () => run.injector.begin({ kind: 'kill', node: node.id, restartAfterMs: PROMOTION_MS }))
    },
  }
  return canFailOver ? [...lags, failover] : lags
}
