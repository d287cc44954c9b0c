/**
 * Ties a pool's callback to the request that is waiting. A full pool calls back as a part of whatever has freed a
 * connection, which may be another request or a finished trial.
 */
import { type Exports, watchInstances, wrapMethod, type Wrappers } from '../packages/wrapping.ts'
import { poolCreated, poolUsed } from '../runners/test-phases.ts'
import { origins } from '../state.ts'

export const POOL_WRAPPERS: Wrappers = {
  pgPool: (Pool) => wrapPool(Pool, 'connect'),
  mysqlPool: (Pool) => wrapPool(Pool, 'getConnection'),
  mongodbPool: ({ ConnectionPool }) => {
    wrapMethod(ConnectionPool.prototype, 'checkOut', (proceed, parameters) => proceed(parameters.map(keepOrigin)))
  },
}

function wrapPool(Pool: Exports, method: string): object {
  wrapMethod(Pool.prototype, method, (proceed, parameters, pool) => {
    poolUsed(pool)
    return proceed(parameters.map(keepOrigin))
  })
  return watchInstances(Pool, poolCreated)
}

function keepOrigin(callback: unknown): unknown {
  if (typeof callback !== 'function') return callback
  const origin = origins.getStore()
  return function (this: unknown, ...parameters: unknown[]): unknown {
    return origins.run(origin, () => callback.apply(this, parameters))
  }
}
