/** The part of the agent that `petrel test` and `petrel record` share: it catches requests, however they are sent. */
import { preloadInChildren } from './children.ts'
import { declareKoaRoutes, noteExpressLayer, noteExpressMount } from './entries/declared-routes.ts'
import { watchHono, watchRouteFile } from './entries/fetch-handlers.ts'
import { watchHttp } from './entries/node-http.ts'
import { type Observer, setObserver } from './entries/originals.ts'
import { watchProcedure, watchRouter } from './entries/trpc.ts'
import type { watchHashing } from './hashing/libraries.ts'
import { watchJob } from './jobs.ts'
import { editAsLoaded } from './loading/loaders.ts'
import { beforeSinonCall, nextImplementation, watchNodeMocks } from './mocks/libraries.ts'
import { isInTrial, origins } from './state.ts'

/** What edited packages call, and the two commands answer differently. */
export interface CommandHooks {
  /** The functions that follow the test runner. A recording has none. */
  readonly runner?: object
  readonly sandboxCreated?: (realm: typeof globalThis) => void
  readonly watchHashing?: typeof watchHashing
  pausedMs(): number
  unknownVersion(packageName: string): void
}

export function captureRequests(observer: Observer, preloadOption: string, hooks: CommandHooks): void {
  setObserver(observer)
  editAsLoaded(
    {
      declareKoaRoutes,
      noteExpressLayer,
      noteExpressMount,
      watchHono,
      watchJob,
      watchRouteFile,
      watchProcedure,
      watchRouter,
      nextImplementation,
      beforeSinonCall,
      keepOrigin,
      isInTrial,
      ...hooks,
    },
    hooks.sandboxCreated,
  )
  watchHttp()
  watchNodeMocks()
  preloadInChildren(preloadOption)
}

function keepOrigin(callback: unknown): unknown {
  if (typeof callback !== 'function') return callback
  const origin = origins.getStore()
  return function (this: unknown, ...parameters: unknown[]): unknown {
    return origins.run(origin, () => callback.apply(this, parameters))
  }
}
