/** Connects the web frameworks that have no diagnostics channel for their applications. */
import { declareKoaRoutes, noteExpressLayer, noteExpressMount } from '../entries/declared-routes.ts'
import { watchHono } from '../entries/fetch-handlers.ts'
import { watchTrpc } from '../entries/trpc.ts'
import {
  type Exports,
  replaceExport,
  requireFunction,
  watchInstances,
  wrapMethod,
  type Wrappers,
} from '../packages/wrapping.ts'

export const FRAMEWORK_WRAPPERS: Wrappers = {
  expressLayer: (Layer) => watchInstances(Layer, (layer, [path]) => noteExpressLayer(layer, path)),
  express: (application) => {
    wrapMethod(application, 'use', (proceed, parameters, parent) => {
      const result = proceed()
      for (const child of parameters.flat(Infinity)) if (child?.parent === parent) noteExpressMount(parent, child)
      return result
    })
  },
  koa: ({ prototype }) => {
    wrapMethod(prototype, 'handleRequest', (proceed, _parameters, app) => {
      declareKoaRoutes(app)
      return proceed()
    })
  },
  hono: (exports) => {
    const name = 'HonoBase' in exports ? 'HonoBase' : 'Hono'
    const base = requireFunction(exports, name)
    // This method makes a new application without the exported constructor.
    wrapMethod(base.prototype, 'basePath', (proceed) => watchHono(proceed() as Exports))
    return replaceExport(exports, name, watchInstances(base, watchHono))
  },
  trpc: ({ initTRPC }) => {
    wrapMethod(Object.getPrototypeOf(initTRPC), 'create', (proceed) => watchTrpc(proceed() as Exports))
  },
}
