import { AsyncResource } from 'node:async_hooks'
import type { Network } from './network.ts'
import { rememberSource } from '../../host/source-lines.ts'

/** As in libuv, a handle keeps its process alive while it is active and referenced, or has a request pending. */
export class Handle {
  // Private, so that printing a socket does not print the whole simulation.
  readonly #network: Network
  readonly #type: string
  #scope: AsyncResource
  #isReferenced = true
  #isActive = false
  #hasRequest = false
  #isCounted = false
  isClosed = false

  constructor(network: Network, type: string) {
    this.#network = network
    this.#type = type
    this.#scope = rememberSource(new AsyncResource(type), true)
    this.#count()
  }

  protected get network(): Network {
    return this.#network
  }

  ref(): void {
    this.#isReferenced = true
    this.#count()
  }

  unref(): void {
    this.#isReferenced = false
    this.#count()
  }

  hasRef(): boolean {
    return this.#isReferenced
  }

  setActive(isActive: boolean, hasRequest = false): void {
    this.#isActive = isActive
    this.#hasRequest = hasRequest
    this.#count()
  }

  close(done?: () => void): void {
    this.isClosed = true
    this.#count()
    this.#network.timers.afterClosing(() => this.callBack(() => done?.()))
  }

  callBack(callback: () => void): void {
    this.#network.program.callIn(this.#scope, callback, undefined, [])
  }

  /** Node's HTTP agent calls this to move a pooled connection into the async context of its next request. */
  asyncReset(): void {
    this.#scope = rememberSource(new AsyncResource(this.#type), true)
  }

  getAsyncId(): number {
    return this.#scope.asyncId()
  }

  getProviderType(): string {
    return this.#type
  }

  #count(): void {
    const { program, handles } = this.#network
    if (this.#isReferenced && !this.isClosed) handles.set(this, this.#type)
    else handles.delete(this)
    const counts = !this.isClosed && (this.#hasRequest || (this.#isActive && this.#isReferenced))
    if (counts !== this.#isCounted) program.references += counts ? 1 : -1
    this.#isCounted = counts
  }
}
