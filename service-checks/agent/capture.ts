/** The part of the agent that `petrel test` and `petrel record` share: it catches requests, however they are sent. */
import type { PackageFeature } from '../results/suite-results.ts'
import { preloadInChildren } from './children.ts'
import { watchRouteFile } from './entries/fetch-handlers.ts'
import { watchHttp } from './entries/node-http.ts'
import { type Observer, setObserver } from './entries/originals.ts'
import { editAsLoaded } from './loading/loaders.ts'
import { WRAPPED_FILES, type WrapperName } from './packages/files.ts'
import type { Wrappers } from './packages/wrapping.ts'
import { beforeSinonCall, nextImplementation, watchNodeMocks } from './mocks/libraries.ts'
import { isInTrial } from './state.ts'
import { FRAMEWORK_WRAPPERS } from './wrappers/frameworks.ts'
import { POOL_WRAPPERS } from './wrappers/pools.ts'

/** What edited packages call, and the two commands answer differently. */
export interface CommandHooks {
  /** Beyond those of frameworks and pools. */
  readonly wrappers?: Wrappers
  readonly sandboxCreated?: (realm: typeof globalThis) => void
  pausedMs(): number
  reportUnsupported?(location: string, feature: PackageFeature): void
  refuseRequest?(location: string): void
}

export function captureRequests(observer: Observer, preloadOption: string, hooks: CommandHooks): void {
  setObserver(observer)
  const wrappers = { ...FRAMEWORK_WRAPPERS, ...POOL_WRAPPERS, ...hooks.wrappers }
  const wrapExports = (name: WrapperName, location: string, exports: unknown): unknown => {
    try {
      return wrappers[name]?.(exports) ?? exports
    } catch {
      // The error is the wrapper's own, and must not keep the package from loading.
      hooks.reportUnsupported?.(location, WRAPPED_FILES[name].feature)
      return exports
    }
  }
  editAsLoaded(
    { wrapExports, watchRouteFile, nextImplementation, beforeSinonCall, isInTrial, ...hooks },
    hooks.sandboxCreated,
  )
  watchHttp()
  watchNodeMocks()
  preloadInChildren(preloadOption)
}
