/** Answers requests with a team's msw handlers, as msw's own `getResponse` does. Petrel does not depend on msw. */
import type { Responder } from './routes.ts'

/** An HTTP or GraphQL handler of msw 2 or 3. */
export interface MswHandler {
  run(input: {
    request: never
    requestId: string
    resolutionContext?: never
  }): Promise<{ readonly response?: object | undefined } | null>
}

/** What a handler remembers of earlier requests. `reset` rewinds a generator, in the versions that have it. */
interface HandlerState {
  isUsed: boolean
  reset?(): void
}

/** Marks the result of `passthrough()`. The simulation has no real host to pass a request to. */
const INTENTION_HEADER = 'x-msw-intention'

/** Handlers of msw 1 have `run` too, but take other arguments. */
export function isMswHandler(value: unknown): value is MswHandler {
  return typeof (value as Partial<MswHandler> | null)?.run === 'function' && 'isUsed' in (value as object)
}

export function responderOfHandlers(handlers: readonly MswHandler[]): Responder {
  // A handler with `once`, or with a generator, must begin each run afresh.
  for (const state of handlers as unknown as readonly HandlerState[]) {
    state.reset?.()
    state.isUsed = false
  }
  let requests = 0
  return async (requestWith, likely) => {
    const variants = [requestWith(likely), requestWith(likely === 'https' ? 'http' : 'https')]
    const requestId = `petrel-${++requests}`
    for (const handler of handlers) {
      const run = (request: Request): ReturnType<MswHandler['run']> => {
        // In a browser, msw resolves a path such as `/api/notes` against the address of the page.
        const resolutionContext = { baseUrl: new URL(request.url).origin } as never
        return handler.run({ request: request as never, requestId, resolutionContext })
      }
      const result = (await run(variants[0]!)) ?? (await run(variants[1]!))
      const response = result?.response as Response | undefined
      if (response) return response.headers.get(INTENTION_HEADER) === 'passthrough' ? undefined : response
    }
    return undefined
  }
}
