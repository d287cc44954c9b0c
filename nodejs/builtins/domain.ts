import type hooks from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import type { AnyFunction } from '../host/intercept.ts'
import type { Program } from '../host/program.ts'

/** `node:domain` on top of `AsyncLocalStorage`. Loading Node's own would change the host's whole process. */
export function domainOf(program: Program, { AsyncLocalStorage }: typeof hooks): object {
  const storage = new AsyncLocalStorage<Domain | undefined>()
  class Domain extends EventEmitter {
    members: EventEmitter[] = []
    #outer: Domain | undefined
    readonly #forward = (error: unknown): boolean => this.emit('error', error)

    enter(): void {
      this.#outer = storage.getStore()
      storage.enterWith(this)
    }

    exit(): void {
      storage.enterWith(this.#outer)
    }

    /** As in Node, the domain stays active if `work` throws. */
    run(work: AnyFunction, ...items: unknown[]): unknown {
      this.enter()
      const result = work.apply(this, items)
      this.exit()
      return result
    }

    bind(work: AnyFunction): AnyFunction {
      return new Proxy(work, { apply: (_target, self, items) => this.run(() => work.apply(self, items)) })
    }

    intercept(work: AnyFunction): AnyFunction {
      return (error, ...items) => (error instanceof Error ? this.#forward(error) : this.run(work, ...items))
    }

    add(emitter: EventEmitter): void {
      this.members.push(emitter)
      emitter.on?.('error', this.#forward)
    }

    remove(emitter: EventEmitter): void {
      this.members = this.members.filter((member) => member !== emitter)
      emitter.off?.('error', this.#forward)
    }
  }
  program.toDomain = (error) => {
    const domain = storage.getStore()
    storage.enterWith(undefined)
    return domain !== undefined && domain.listenerCount('error') > 0 && domain.emit('error', error)
  }
  const active = {
    get: () => storage.getStore() ?? null,
    set: (domain?: Domain) => storage.enterWith(domain ?? undefined),
    configurable: true,
  }
  Object.defineProperty(program.process, 'domain', active)
  const create = (): Domain => new Domain()
  return Object.defineProperty({ Domain, create, createDomain: create }, 'active', active)
}
