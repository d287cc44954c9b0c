/** Lists the routes that an application declares. NestJS declares its routes through Express or Fastify. */
import type { DeclaredRoute } from '../protocol.ts'
import { type Origin, origins } from '../state.ts'

interface ExpressRouter {
  readonly stack?: readonly ExpressLayer[]
}

interface ExpressLayer {
  readonly handle?: ExpressRouter
  readonly route?: { readonly path: unknown; readonly methods?: Readonly<Record<string, boolean>> }
}

export interface ExpressApp {
  readonly parent?: ExpressApp
  readonly mountpath?: unknown
  readonly router?: ExpressRouter
  readonly _router?: ExpressRouter
}

interface KoaRouter {
  readonly stack?: readonly { readonly path: unknown; readonly methods?: readonly string[] }[]
}

interface KoaApp {
  readonly middleware: readonly { readonly router?: KoaRouter }[]
}

/**
 * The path of each Express layer. Most versions of Express keep only a compiled form of the path at which a router is
 * mounted.
 */
const layerPaths = new WeakMap<object, unknown>()
const mountedApps = new WeakMap<ExpressApp, readonly ExpressApp[]>()
const listedApps = new WeakSet<object>()

export function noteExpressLayer(layer: object, path: unknown): void {
  layerPaths.set(layer, path)
}

export function noteExpressMount(parent: ExpressApp, child: ExpressApp): void {
  mountedApps.set(parent, [...(mountedApps.get(parent) ?? []), child])
}

/** Attaches the routes of an application to the first request that it gets. */
export function declareRoutes(origin: Origin | undefined, app: object, list: () => readonly DeclaredRoute[]): void {
  if (origin === undefined || origin.isTrial || listedApps.has(app)) return
  listedApps.add(app)
  origin.declaredRoutes = [...(origin.declaredRoutes ?? []), ...list()]
}

export function declareExpressRoutes(origin: Origin, app: ExpressApp): void {
  if (app.parent !== undefined) return declareExpressRoutes(origin, app.parent)
  declareRoutes(origin, app, () => listExpressApp(app, ''))
}

export function declareKoaRoutes(app: KoaApp): void {
  declareRoutes(origins.getStore(), app, () => {
    const layers = app.middleware.flatMap(({ router }) => router?.stack ?? [])
    return layers.flatMap(({ methods = [], path }) => expandRoute(methods, joinPaths('', path)))
  })
}

/**
 * Returns a route for each method and path. A handler for every method, which includes TRACE, is middleware or a
 * fallback.
 */
export function expandRoute(methods: readonly string[], paths: readonly string[]): DeclaredRoute[] {
  const names = methods.map((method) => method.toUpperCase())
  if (names.includes('TRACE')) return []
  return names.flatMap((method) => paths.map((path) => ({ method, path })))
}

/** Puts the prefix before each path. Leaves out regular expressions, which give a route no name. */
function joinPaths(prefix: string, paths: unknown): string[] {
  const texts = [paths].flat().filter((path) => typeof path === 'string')
  return texts.map((path) => prefix.replace(/\/$/, '') + path)
}

function listExpressApp(app: ExpressApp, prefix: string): DeclaredRoute[] {
  // In Express 4, reading `router` throws.
  const router = Object.hasOwn(app, 'lazyrouter') ? app['_router'] : app.router
  const routes = listExpressRouter(router, prefix, [])
  for (const child of mountedApps.get(app) ?? [])
    for (const path of joinPaths(prefix, child.mountpath)) routes.push(...listExpressApp(child, path))
  return routes
}

function listExpressRouter(
  router: ExpressRouter | undefined,
  prefix: string,
  ancestors: readonly ExpressRouter[],
): DeclaredRoute[] {
  if (!Array.isArray(router?.stack) || ancestors.includes(router)) return []
  return router.stack.flatMap((layer: ExpressLayer) => {
    const { route, handle } = layer
    if (route !== undefined) return expandRoute(Object.keys(route.methods ?? {}), joinPaths(prefix, route.path))
    const mountPaths = joinPaths(prefix, layerPaths.get(layer))
    return mountPaths.flatMap((path) => listExpressRouter(handle, path, [...ancestors, router]))
  })
}
