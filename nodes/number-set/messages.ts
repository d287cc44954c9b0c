import { protocol, type Protocol } from '../../sim/machine/protocol.ts'
import type { Range } from './ranges.ts'

/** The messages of release 1. An `id` names a client's operation. */
export type FirstMessage =
  | { readonly type: 'Add'; readonly id: number; readonly number: number }
  | { readonly type: 'List'; readonly id: number }
  | { readonly type: 'Answer'; readonly id: number; readonly numbers: readonly number[] | null }
  | { readonly type: 'Store'; readonly id: number; readonly number: number }
  | { readonly type: 'Stored'; readonly id: number }
  /** Only release 2 sets `readsRanges`, and release 1 ignores the field. */
  | { readonly type: 'Fetch'; readonly id: number; readonly readsRanges?: true }
  | { readonly type: 'Numbers'; readonly id: number; readonly numbers: readonly number[] }

/** Release 2 has a shorter form of `Numbers`. */
export type Message = FirstMessage | { readonly type: 'Ranges'; readonly id: number; readonly ranges: readonly Range[] }

const identity = (message: Message): number => message.id
const fromServer = { transport: 'datagram', identity } as const
const fromClient = { ...fromServer, open: true } as const

const firstTypes = {
  Add: fromClient,
  List: fromClient,
  Answer: fromServer,
  Store: fromServer,
  Stored: fromServer,
  Fetch: fromServer,
  Numbers: fromServer,
}

export const firstProtocol: Protocol<FirstMessage> = protocol<FirstMessage>(firstTypes)
export const secondProtocol: Protocol<Message> = protocol<Message>({ ...firstTypes, Ranges: fromServer })
