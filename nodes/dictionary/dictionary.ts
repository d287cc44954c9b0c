import type { StateMachine } from '../raft/messages/state-machine.ts'

/** Lengths in UTF-16 code units; a value and its key fit into one datagram, whatever the characters. */
export const MAX_KEY_LENGTH = 256
export const MAX_VALUE_LENGTH = 8_192

export type DictionaryCommand =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'set'; readonly key: string; readonly value: string }
  | { readonly action: 'delete'; readonly key: string }
  /** Compare-and-set: writes `value` if the key holds `expected`. Null expects a missing key. */
  | { readonly action: 'cas'; readonly key: string; readonly expected: string | null; readonly value: string }

/** The state of the key-value store. */
export type Dictionary = Map<string, string>

/**
 * A key-value state machine. Every command returns the previous value or null, which reveals both a failed
 * compare-and-set and a command executed twice.
 */
export const dictionary: StateMachine<Dictionary, DictionaryCommand> = {
  empty: () => new Map(),
  apply: (data, command) => {
    const found = data.get(command.key) ?? null
    const writes = command.action === 'set' || (command.action === 'cas' && command.expected === found)
    if (writes) data.set(command.key, command.value)
    else if (command.action === 'delete') data.delete(command.key)
    return found
  },
  readOnly: (command) => command.action === 'get',
  refusal: (command) => {
    if (command.key.length > MAX_KEY_LENGTH) return `a key may have at most ${MAX_KEY_LENGTH} characters`
    return valueLength(command) > MAX_VALUE_LENGTH || expectedLength(command) > MAX_VALUE_LENGTH
      ? `a value may have at most ${MAX_VALUE_LENGTH} characters`
      : undefined
  },
  sizeBytes: (command) => 16 + 3 * (command.key.length + valueLength(command) + expectedLength(command)),
}

function valueLength(command: DictionaryCommand): number {
  return command.action === 'set' || command.action === 'cas' ? command.value.length : 0
}

function expectedLength(command: DictionaryCommand): number {
  return command.action === 'cas' ? (command.expected?.length ?? 0) : 0
}
