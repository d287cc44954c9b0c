import type { ServiceProvider } from '../../contract/service-provider.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { databaseOf, type Protocol, requireNativeEngine, startedNodeOf, startNode } from '../database.ts'
import type { Driver } from '../engine/driver.ts'
import type { DatabaseContext, DatabaseNode } from '../engine/node.ts'
import type { Database, DatabaseOptions } from '../types.ts'
import type { WalShipping } from './replication.ts'

/** A hot standby of `primary`, whose driver is `driver`. It replays the log before it handles any input. */
export function replicaOf<Result>(
  primary: ServiceProvider,
  driver: Driver,
  options: Pick<DatabaseOptions, 'faults'>,
  protocol: Protocol,
): Database<Result> {
  const followers = new WeakMap<DatabaseNode, { lags: number; readonly catchUp: () => void }>()
  const firstStart = (ctx: DatabaseContext): DatabaseNode => {
    requireNativeEngine(driver, `The read replica ${ctx.self}`)
    const shipping = primaryNodeOf(driver, ctx).failover!() as WalShipping
    const node = startNode(shipping.standbyDriver, ctx)
    const replay = shipping.follower(node.session)
    const follower = { lags: 0, catchUp: () => void (follower.lags === 0 && replay()) }
    followers.set(node, follower)
    node.beforeInput = follower.catchUp
    return node
  }
  const { state: _state, ...database } = databaseOf<Result>(driver, options, protocol, firstStart)
  return {
    ...database,
    isAvailable: () => driver.external === undefined && database.isAvailable(),
    replicaOf: primary,
    beginLag: (machine) => {
      const node = startedNodeOf(machine)!
      const follower = followers.get(node)!
      follower.catchUp()
      node.afterQuery()
      follower.lags++
      return () => void follower.lags--
    },
  }
}

function primaryNodeOf(driver: Driver, { kernel, self }: DatabaseContext): DatabaseNode {
  const nodes = kernel.machines().flatMap((machine) => startedNodeOf(machine) ?? [])
  const [primary, ...others] = nodes.filter((node) => node.driver === driver)
  if (primary !== undefined && others.length === 0) return primary
  throw new UsageError('bad-option', `The replica ${self} needs exactly one primary that starts before it.`)
}
