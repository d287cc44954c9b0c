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
