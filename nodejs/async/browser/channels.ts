import { setMaxListeners } from 'node:events'
import { inspect } from 'node:util'
import { TAB_STEPS } from '../../../sim/faults/tab-faults.ts'
import type { SourceLine } from '../../../sim/machine/kernel.ts'
import { encodeIfPlain } from '../data.ts'
import { defineHandlers, requireArguments } from './events.ts'
import type { PagePipes } from './pipes.ts'

const { structuredClone: clone } = globalThis

/** An open channel, as the browser's process knows it. */
export interface ChannelEnd {
  readonly name: string
  readonly page: PagePipes
  readonly receive: (data: unknown, source: SourceLine | undefined) => void
}

/** Creates the `BroadcastChannel` of one page. `registered` holds the channels of its profile, oldest first. */
export function createChannelClass(page: PagePipes, registered: Set<ChannelEnd>, origin: string): unknown {
  return class BroadcastChannel extends EventTarget {
    readonly #end: ChannelEnd
    #isClosed = false

    constructor(...items: [name: string]) {
      requireArguments(items, 1)
      page.host.guard()
      super()
      setMaxListeners(0, this)
      defineHandlers(this, this, ['message', 'messageerror'])
      this.#end = { name: `${items[0]}`, page, receive: (data, source) => this.#receive(data, source) }
      page.toBrowser('channel', 'the opening of a BroadcastChannel', () => registered.add(this.#end))
    }

    get name(): string {
      return this.#end.name
    }

    postMessage(...items: [message: unknown]): void {
      requireArguments(items, 1)
      page.host.guard()
      if (this.#isClosed) throw new DOMException('Channel is closed', 'InvalidStateError')
      const data = clone(items[0])
      const source = page.trace(`posts on "${this.name}"`, () => describe(data))
      page.reach(TAB_STEPS.post)
      page.toBrowser('channel', 'a message that it posts', () => {
        const receivers = [...registered].filter((end) => end !== this.#end && end.name === this.#end.name)
        for (const end of receivers) end.page.toPage('channel', 'a message to it', () => end.receive(data, source))
      })
    }

    close(): void {
      page.host.guard()
      this.#isClosed = true
      page.toBrowser('channel', 'the closing of a BroadcastChannel', () => registered.delete(this.#end))
    }

    #receive(data: unknown, source: SourceLine | undefined): void {
      if (this.#isClosed) return
      page.trace(`receives on "${this.name}"`, () => describe(data), source)
      page.reach(TAB_STEPS.receipt)
      this.dispatchEvent(new MessageEvent('message', { data: clone(data), origin }))
    }
  }
}

function describe(data: unknown): string {
  return encodeIfPlain(data) ?? inspect(data, { breakLength: Infinity })
}
