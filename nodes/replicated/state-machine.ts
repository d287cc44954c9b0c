/** Adapts a user's state machine to Raft's, and keeps the two from sharing objects. */
import { z } from 'zod'
import { maxBytes } from '../../sim/encoding/size.ts'
import type { MessageType, Protocol } from '../../sim/machine/protocol.ts'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import { isClusterChange } from '../raft/messages/cluster-change.ts'
import { raftProtocol } from '../raft/messages/protocol.ts'
import { MAX_SESSION_LENGTH, requestRefusal } from '../raft/messages/refusal.ts'
import { raftSchemas } from '../raft/messages/schemas.ts'
import type { Answer, Command, StateMachine } from '../raft/messages/state-machine.ts'
import type { ReplicatedDefinition } from './definition.ts'
import type { Erased } from '../system/erased.ts'

export type AnyDefinition = ReplicatedDefinition<Erased, Erased, Erased>

/** A read without a result. Once it is answered, the server has applied every write that was acknowledged before. */
export const BARRIER = { $barrier: true } as const
/** The levels that a message or a snapshot puts around a command. */
const ENVELOPE_DEPTH = 8

function isBarrier(command: unknown): boolean {
  return typeof command === 'object' && command !== null && '$barrier' in command
}

export function stateMachineOf(definition: AnyDefinition, bug?: string): StateMachine {
  const { empty, apply, readOnly = () => false, refusal = () => undefined } = definition
  return {
    empty,
    slicesFields: true,
    // The log keeps the command, and a session keeps the answer, so the data must share nothing with either.
    apply: (data, command, nowMs = 0) =>
      isBarrier(command) ? null : (copyOf(apply(data, copyOf(command), { nowMs, bug })) as Answer),
    readOnly: (command) => isBarrier(command) || readOnly(command),
    refusal: (command) => (isBarrier(command) ? undefined : refusal(command)),
    sizeBytes: (command) => maxBytes(command, ENVELOPE_DEPTH),
  }
}

/** Fields are sorted, as they are after a restart, so that their order is the same on every server. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(copyOf)
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [copyOf(key), copyOf(item)]))
  if (value instanceof Set) return new Set([...value].map(copyOf))
  if (ArrayBuffer.isView(value))
    return value instanceof Uint8Array ? new Uint8Array(value) : (value as Int8Array).slice()
  const prototype: unknown = Object.getPrototypeOf(value)
  // The encoder will name the class of anything else.
  if (prototype !== Object.prototype && prototype !== null) return value
  const fields = Object.keys(value).sort()
  return Object.fromEntries(fields.map((field) => [field, copyOf((value as Record<string, unknown>)[field])]))
}

export type CheckedCommand = { readonly command: Command } | { readonly refusal: string }

/** Judges a command before it is proposed. One that the followers would refuse must never enter the log. */
export function checkCommand(definition: AnyDefinition, stateMachine: StateMachine, given: unknown): CheckedCommand {
  const parsed = definition.command.safeParse(given)
  if (!parsed.success) return { refusal: schemaWords(parsed.error) }
  const command = parsed.data as Command | null | undefined
  if (command === null || command === undefined) return { refusal: 'a command cannot be null or undefined' }
  if (isBarrier(command) || isClusterChange(command)) return { refusal: 'Raft uses this command itself' }
  const refusal = requestRefusal(stateMachine, { type: 'ClientRequest', session: '', serial: 0, command })
  return refusal === undefined ? { command } : { refusal }
}

/** @param isOpen whether processes other than the system's nodes may propose commands */
export function replicatedProtocol(definition: AnyDefinition, isOpen: boolean): Protocol {
  // A change of the members is answered with null.
  const schemas = raftSchemas(definition.command, definition.answer.nullable())
  const types = raftProtocol('stream', schemas, stateMachineOf(definition))
  const barrierSchema = z.strictObject({
    type: z.literal('ClientRequest'),
    session: z.string().max(MAX_SESSION_LENGTH),
    serial: z.int().nonnegative(),
    command: z.strictObject({ $barrier: z.literal(true) }),
  })
  const schemaFor = (message: unknown) =>
    isBarrier((message as { readonly command?: unknown }).command) ? barrierSchema : schemas.ClientRequest
  const request: MessageType<Erased> = {
    ...types.ClientRequest,
    open: isOpen,
    schema: { safeParse: (message) => schemaFor(message).safeParse(message) },
  }
  return { ...types, ClientRequest: request, OpenSession: { ...types.OpenSession, open: isOpen } }
}
