/** Lets Node's `fetch` control a response in flight. */
export interface Controller {
  abort(reason: unknown): void
  pause(): void
  resume(): void
  /** Alternating names and values. */
  rawHeaders: readonly Buffer[]
}

/** The callbacks through which Node's `fetch` receives a response. */
export interface Handler {
  onRequestStart(controller: Controller): void
  onResponseStart(controller: Controller, status: number, headers: object, words: string): void
  onResponseData(controller: Controller, part: Buffer): void
  onResponseEnd(controller: Controller, trailers: object): void
  onResponseError(controller: Controller, error: unknown): void
}

/** The handler interface up to Node 24. */
interface OlderHandler {
  onConnect(abort: (reason: unknown) => void): void
  onHeaders(status: number, headers: readonly Buffer[], resume: () => void, words: string): void
  /** Returns false to pause the response. */
  onData(part: Buffer): boolean
  onComplete(trailers: readonly Buffer[]): void
  onError(error: unknown): void
}

export function handlerOf(handler: Handler | OlderHandler): Handler {
  if ('onRequestStart' in handler) return handler
  return {
    onRequestStart: (controller) => handler.onConnect((reason) => controller.abort(reason)),
    onResponseStart: (controller, status, _headers, words) =>
      void handler.onHeaders(status, controller.rawHeaders, () => controller.resume(), words),
    onResponseData: (controller, part) => {
      if (!handler.onData(part)) controller.pause()
    },
    onResponseEnd: () => handler.onComplete([]),
    onResponseError: (_exchange, error) => handler.onError(error),
  }
}
